// A host's directory: its catalog, its groups, and who may not use it.
#include <absl/strings/str_cat.h>

#include "storage/engine_check.h"
#include "storage/groups/group_scene.h"
#include "storage/groups/host_directory.h"
#include "storage/groups/journal_format.h"
#include "storage/memory_storage.h"
#include "storage/offline/verify.h"
#include "storage/raw_bytes.h"

namespace troupe::storage {
namespace {

using records = std::map<std::string, std::string>;
constexpr auto refused = absl::StatusCode::kFailedPrecondition;

class host_test : public group_scene {
 protected:
  absl::Status verify(const std::string& dir) {
    return open_for_verification(*disk_, dir).status();
  }
  void make_plain_node(const std::string& dir) {
    const auto made = durable_storage::open(*disk_, {dir, options_.host, 5}).value();
    ASSERT_TRUE(is_ok(made->save_vote(vote_in(9))));
  }
};

TEST_F(host_test, a_name_is_one_harmless_part_of_a_path) {
  start();
  for (const std::string& name : {std::string("a"), std::string("A-z_0.9"), std::string(128, 'x')})
    append(name);
  for (const std::string& name : {std::string(), std::string(".."), std::string(".a"),
                                  std::string("a/b"), std::string("a\n"), std::string(129, 'x')}) {
    EXPECT_TRUE(absl::IsInvalidArgument(host_->put(name, "")));
    EXPECT_TRUE(absl::IsInvalidArgument(host_->open(name, 1).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(host_->erase(name)));
  }
}

TEST_F(host_test, a_group_is_in_use_until_all_its_files_are_released) {
  start();
  for (const auto& host : {host_, groups_in_memory()}) {
    auto files = host->open("a", 1).value();
    ASSERT_TRUE(is_ok(files.log->save_vote(vote_in(2))));
    if (files.snapshots) files.log.reset();
    EXPECT_TRUE(is_error(host->open("a", 2).status(), refused, "still in use"));
    EXPECT_TRUE(is_error(host->erase("a"), refused, "still in use"));
    files = {};
    EXPECT_EQ(host->open("a", 2)->log->saved_vote(), vote_in(2));
    ASSERT_TRUE(is_ok(host->put("a", "record")));
    for (int again = 0; again < 2; ++again) EXPECT_TRUE(is_ok(host->erase("a")));
    EXPECT_EQ(host->open("a", 3)->log->incarnation(), 3u);
    EXPECT_EQ(host->catalog().value(), (records{{"a", "record"}}));
  }
}

TEST_F(host_test, the_files_of_a_group_keep_their_host_open) {
  start();
  log("a");
  host_.reset();
  append("a");
  EXPECT_TRUE(is_error(try_start(), refused, "in use"));
  stop();
  start();
  expect_group("a", vote(), 1);
}

TEST_F(host_test, creating_and_reopening_a_group_take_few_syncs) {
  options_.journal = MiB(1);
  start();
  log("first");
  int syncs = 0;
  disk_->set_fault([&](std::string_view call, const std::string& path) {
    const bool makes_dir = call == "create_dirs" && !disk_->list(path).ok();
    if (makes_dir || call.starts_with("sync")) ++syncs;
    return absl::OkStatus();
  });
  log("a");
  EXPECT_EQ(syncs, 13);
  stop();
  start();
  syncs = 0;
  log("a");
  EXPECT_EQ(syncs, 3);
  disk_->set_fault(nullptr);
}

TEST_F(host_test, a_record_is_the_old_or_the_new_one_after_a_power_cut) {
  const std::string longer(5000, 'n');
  start();
  ASSERT_TRUE(is_ok(host_->put("a", "old")));
  const memory_env before(*disk_);
  for (uint64_t run = 0; run < 6 * uint64_t{8}; ++run) {
    switch_to(before);
    start();
    disk_->power_off_at(1 + run / 8);
    const bool done = host_->put("a", longer).ok();
    cut_power(run);
    start();
    const auto found = host_->catalog().value();
    EXPECT_TRUE(found == (records{{"a", longer}}) || (!done && found == records{{"a", "old"}}))
        << "run " << run;
  }
}

TEST_F(host_test, a_record_is_replaced_on_a_full_disk_as_a_whole_or_not_at_all) {
  start();
  const std::string before(2000, 'b'), after(3000, 'a');
  ASSERT_TRUE(is_ok(host_->put("g", before)));
  const memory_env prepared(*disk_);
  bool is_put = false;
  for (uint64_t run = 0; !is_put && run < 200; ++run) {
    switch_to(prepared);
    start();
    disk_->set_capacity(disk_->used());
    disk_->power_off_at(1 + run / 5);
    is_put = host_->put("g", after).ok();
    cut_power(run);
    disk_->set_capacity(disk_->used());
    start();
    const auto found = host_->catalog().value().at("g");
    EXPECT_TRUE(found == after || (found == before && !is_put)) << run;
  }
  EXPECT_TRUE(is_put);
  EXPECT_TRUE(absl::IsResourceExhausted(host_->put("new", after)));
}

TEST_F(host_test, the_record_of_the_host_is_empty_at_first_and_durable) {
  start();
  EXPECT_EQ(host_->host_record().value(), "");
  ASSERT_TRUE(is_ok(host_->put_host_record("record")));
  cut_power(1);
  start();
  EXPECT_EQ(host_->host_record().value(), "record");
}

TEST_F(host_test, a_record_survives_one_rotten_copy_and_reports_two) {
  start();
  ASSERT_TRUE(is_ok(host_->put("a", "record")));
  for (const uint64_t at : {0, 4096, 40}) {
    rot("host/catalog/a", at);
    EXPECT_EQ(host_->catalog().value(), (records{{"a", "record"}}));
  }
  rot("host/catalog/a", 0);
  rot("host/catalog/a", 4096);
  EXPECT_TRUE(is_error(host_->catalog().status(), absl::StatusCode::kDataLoss, "host/catalog/a"));
}

TEST_F(host_test, another_host_and_another_engine_are_refused) {
  start();
  stop();
  options_.host = node_id(2);
  EXPECT_TRUE(is_error(try_start(), refused, "belongs to host 1, not to host 2"));
  options_.host = node_id(1);
  options_.open_log = [](const std::string&) { return std::make_shared<memory_storage>(); };
  EXPECT_TRUE(is_error(try_start(), refused, "was written with a journal"));
}

TEST_F(host_test, a_released_directory_is_free_for_another_host_wherever_the_power_fails) {
  start();
  ASSERT_TRUE(is_ok(host_->put_host_record("record")));
  stop();
  const memory_env before(*disk_);
  bool done = false;
  for (uint64_t run = 0; !done; ++run) {
    SCOPED_TRACE(absl::StrCat("run ", run));
    switch_to(before);
    disk_->power_off_at(1 + run / 8);
    options_.host = node_id(2);
    done = release_host_directory(*disk_, "host").ok() && try_start().ok();
    cut_power(run);
    if (const auto owner = read_host_id(*disk_, "host"); owner.ok()) {
      options_.host = *owner;
      start();
      stop();
      ASSERT_TRUE(is_ok(release_host_directory(*disk_, "host")));
    }
    options_.host = node_id(3);
    ASSERT_TRUE(is_ok(try_start()));
    EXPECT_EQ(host_->host_record().value(), "");
  }
}

TEST_F(host_test, a_directory_that_is_in_use_or_has_a_group_or_its_record_is_not_released) {
  start();
  EXPECT_TRUE(absl::IsFailedPrecondition(release_host_directory(*disk_, "host")));
  save_vote("a", 2);
  stop();
  EXPECT_TRUE(is_error(release_host_directory(*disk_, "host"), refused, "has groups"));
  start();
  ASSERT_TRUE(is_ok(host_->erase("a")));
  ASSERT_TRUE(is_ok(host_->put("a", "removed")));
  stop();
  EXPECT_TRUE(is_error(release_host_directory(*disk_, "host"), refused, "has groups"));
}

TEST_F(host_test, another_engine_gets_the_directory_of_the_group_and_no_journal) {
  options_.open_log = [&](const std::string& dir) -> absl::StatusOr<std::shared_ptr<log_storage>> {
    TROUPE_TRY(check_engine(*disk_, dir, engine::files));
    TROUPE_TRY_LET(auto opened, durable_storage::open(*disk_, {dir, options_.host, 5}));
    return opened;
  };
  start();
  EXPECT_FALSE(host_->defers_syncs());
  EXPECT_TRUE(is_ok(host_->probe()));
  save_vote("a", 2);
  cut_power(1);
  EXPECT_FALSE(has_file(*disk_, "host", journal_file).value());
  start();
  expect_group("a", vote_in(2), 0);
}

TEST_F(host_test, a_host_and_a_plain_node_refuse_each_others_directory) {
  start();
  stop();
  for (const auto kind : {engine::files, engine::rocksdb})
    EXPECT_TRUE(is_error(check_engine(*disk_, "host", kind), refused, "a host of many groups"));
  make_plain_node("node");
  options_.dir = "node";
  EXPECT_TRUE(is_error(try_start(), refused, "belongs to one node"));
  EXPECT_TRUE(is_ok(verify("node")));
}

TEST_F(host_test, tools_read_a_group_only_after_a_clean_close) {
  start();
  save_vote("a", 2);
  commit();
  EXPECT_TRUE(is_error(verify("host/groups/a"), refused, "in use by the host in host"));
  EXPECT_TRUE(is_ok(check_no_replay(*disk_, "host/groups/new")));
  kill();
  EXPECT_TRUE(is_error(verify("host/groups/a"), refused, "journal is not empty"));
  EXPECT_TRUE(is_error(check_no_replay(*disk_, "host/groups/new"), refused, "is not empty"));
  start();
  stop();
  EXPECT_EQ(open_for_verification(*disk_, "host/groups/a").value()->saved_vote(), vote_in(2));
}

TEST_F(host_test, a_group_that_a_tool_has_locked_is_neither_opened_nor_erased) {
  start();
  log("a");
  stop();
  const auto tool = open_for_verification(*disk_, "host/groups/a").value();
  start();
  EXPECT_TRUE(is_error(host_->open("a", 1).status(), refused, "in use"));
  EXPECT_TRUE(is_error(host_->erase("a"), refused, "in use"));
}

TEST_F(host_test, a_restored_group_opens_in_a_new_host_and_gives_up_its_reserve) {
  make_plain_node("host/groups/a");
  EXPECT_TRUE(is_error(try_start(), absl::StatusCode::kDataLoss, "has groups"));
  ASSERT_TRUE(is_ok(disk_->open("host/groups/a/RECOVERED", open_mode::create).status()));
  start();
  expect_group("a", vote_in(9), 0);
  EXPECT_FALSE(has_file(*disk_, "host/groups/a/log", "reserve").value());
}

TEST_F(host_test, a_missing_journal_or_identity_is_data_loss) {
  start();
  save_vote("a", 2);
  commit();
  const memory_env before(*disk_);
  for (const char* name : {journal_file, host_identity_file}) {
    switch_to(before);
    ASSERT_TRUE(is_ok(disk_->remove(absl::StrCat("host/", name))));
    EXPECT_TRUE(is_error(try_start(), absl::StatusCode::kDataLoss, "is missing"));
  }
}

TEST_F(host_test, a_newer_journal_is_refused_and_left_unchanged) {
  start();
  stop();
  auto header = content("host/journal").substr(0, journal_header::size - 8);
  header[8] = 2;
  header += bytes_of(XXH3_64bits(header.data(), header.size()));
  overwrite("host/journal", 0, header);
  const auto before = content("host/journal");
  EXPECT_TRUE(is_error(try_start(), absl::StatusCode::kUnimplemented, "a newer Troupe"));
  EXPECT_EQ(content("host/journal"), before);
}

TEST_F(host_test, a_journal_that_is_too_small_is_refused) {
  options_.page = 4096;
  EXPECT_TRUE(absl::IsInvalidArgument(try_start()));
}

}  // namespace
}  // namespace troupe::storage
