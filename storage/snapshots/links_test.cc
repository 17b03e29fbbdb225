// A snapshot that links files reads as one that has copied them, and never harms those files.
#include "storage/env/files.h"
#include "storage/snapshots/snapshot_fixture.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr size_t a_block = snapshot_writer::block_size;

// Bytes of a state, and the machine's file that has them after a prefix, if any.
struct state_part {
  std::string bytes;
  std::string path;
};
using state_parts = std::vector<state_part>;
constexpr std::string_view file_prefix = "prefix";

// Every second part is in a file, which is not synced.
state_parts make_parts(env& files, const std::vector<size_t>& sizes, uint64_t seed = 0) {
  EXPECT_TRUE(files.create_dirs("machine").ok());
  state_parts parts;
  for (const size_t size : sizes) {
    auto& part = parts.emplace_back(state_part{random_bytes(size, seed + parts.size())});
    if (parts.size() % 2 != 0) continue;
    part.path = "machine/" + std::to_string(seed + parts.size());
    const auto made = *files.open(part.path, open_mode::create);
    EXPECT_TRUE(made->write(0, std::string(file_prefix) + part.bytes).ok());
  }
  return parts;
}

std::string all_of(const state_parts& parts) {
  std::string state;
  for (const auto& part : parts) state += part.bytes;
  return state;
}

absl::Status write_parts(snapshot_store& store, uint64_t index, const state_parts& parts) {
  constexpr size_t piece = 100'000;
  TROUPE_TRY_LET(const auto to, store.begin(meta_at(index), byte_count(a_block)));
  for (const auto& [bytes, path] : parts)
    for (size_t at = 0; at < bytes.size(); at += piece) {
      const auto some = bytes.substr(at, piece);
      TROUPE_TRY(path.empty() ? to->add(some)
                              : to->add_from(some, {path, file_prefix.size() + at}).status());
    }
  return to->finish();
}

absl::Status keep_parts(snapshot_store& store, uint64_t index, const state_parts& parts) {
  TROUPE_TRY(write_parts(store, index, parts));
  return store.keep();
}

std::vector<std::string> links_in(env& files) {
  auto names = *files.list("snapshots");
  std::erase_if(names, [](const std::string& name) { return !set_of_link(name); });
  return names;
}

using links_test = snapshot_test;

TEST_F(links_test, a_snapshot_that_is_replaced_at_its_index_keeps_its_links_only_for_its_readers) {
  const auto old_parts = make_parts(files_, {1, a_block}, 100);
  const auto new_parts = make_parts(files_, {1, a_block}, 200);
  ASSERT_TRUE(keep_parts(*store_, 7, old_parts).ok());
  auto reader = *store_->read();
  ASSERT_TRUE(keep_parts(*store_, 7, new_parts).ok());
  store_->removed().free_all();
  EXPECT_EQ(read_snapshot(*reader).value(), all_of(old_parts));
  reader = *store_->read();
  store_->removed().free_all();
  EXPECT_EQ(links_in(files_).size(), 1U);
  EXPECT_EQ(read_snapshot(*reader).value(), all_of(new_parts));
}

TEST_F(links_test, it_has_the_name_and_the_bytes_of_a_copy) {
  uint64_t index = 0;
  for (const auto& sizes : std::vector<std::vector<size_t>>{{0, 1},
                                                            {0, a_block},
                                                            {a_block, a_block, a_block},
                                                            {1, 3 * a_block - 1, 0, 5, 7, 9, 1},
                                                            {a_block - 1, 2, a_block, a_block - 9},
                                                            {20, 2 * a_block - 30}}) {
    const auto parts = make_parts(files_, sizes, index += 100);
    ASSERT_TRUE(keep_parts(*store_, index, parts).ok());
    open();
    EXPECT_EQ(links_in(files_).size(), sizes.size() / 2);
    memory_env elsewhere;
    const auto copying = *snapshot_store::open(elsewhere, "snapshots");
    ASSERT_TRUE(write_snapshot(*copying, meta_at(index), all_of(parts)).ok());
    const auto copy = *read_file(elsewhere, copying->newest()->path);
    EXPECT_EQ(store_->newest()->name, copying->newest()->name);
    const auto from = *store_->read();
    for (const size_t length : {size_t{13}, size_t{100'000}, copy.size() + 1})
      for (size_t at = 0; at <= copy.size(); at += length)
        ASSERT_TRUE(from->raw(at, length).value() == copy.substr(at, length)) << index << " " << at;
    EXPECT_TRUE(read_snapshot(*from).value() == all_of(parts));
  }
}

TEST_F(links_test, linked_bytes_take_no_space_and_outlive_their_first_name) {
  const auto parts = make_parts(files_, {10, 4 * a_block});
  const auto before = files_.used();
  ASSERT_TRUE(keep_parts(*store_, 7, parts).ok());
  EXPECT_LT(files_.used(), before + 1000);
  ASSERT_TRUE(files_.remove(parts[1].path).ok());
  EXPECT_TRUE(state().value() == all_of(parts));
}

TEST_F(links_test, what_cannot_be_linked_is_copied) {
  const auto parts = make_parts(files_, {10, 1000, 10, 1000, 10, 1000});
  int links = 0;
  files_.set_fault([&](std::string_view call, const std::string&) {
    return call == "link" && ++links == 2 ? absl::InternalError("another disk") : absl::OkStatus();
  });
  ASSERT_TRUE(keep_parts(*store_, 7, parts).ok());
  EXPECT_EQ(links_in(files_).size(), 1u);
  EXPECT_EQ(state().value(), all_of(parts));
}

TEST_F(links_test, a_file_with_other_bytes_is_not_linked) {
  auto parts = make_parts(files_, {10, 1000});
  parts[1].bytes[500] ^= 1;
  ASSERT_TRUE(keep_parts(*store_, 7, parts).ok());
  EXPECT_TRUE(links_in(files_).empty());
  EXPECT_EQ(state().value(), all_of(parts));
}

TEST_F(links_test, old_links_stay_for_their_readers_and_then_go_without_cutting_the_file) {
  const auto parts = make_parts(files_, {10, 1000, 10, 1000});
  ASSERT_TRUE(keep_parts(*store_, 7, parts).ok());
  auto from = *store_->read();
  for (const uint64_t index : {8, 9}) {
    ASSERT_TRUE(keep_parts(*store_, index, parts).ok());
    store_->removed().free_all();
  }
  EXPECT_EQ(read_snapshot(*from).value(), all_of(parts));
  from.reset();
  while (store_->removed().free_some()) continue;
  EXPECT_EQ(links_in(files_).size(), 2u);
  EXPECT_EQ(state().value(), all_of(parts));
}

TEST_F(links_test, one_that_is_given_up_takes_its_own_links_along_and_no_others) {
  const auto parts = make_parts(files_, {10, 1000});
  ASSERT_TRUE(keep_parts(*store_, 7, parts).ok());
  ASSERT_TRUE(write_parts(*store_, 8, parts).ok());
  ASSERT_TRUE(write_parts(*store_, 8, parts).ok());
  store_->removed().free_all();
  EXPECT_EQ(links_in(files_).size(), 2u);
  EXPECT_EQ(state().value(), all_of(parts));
  ASSERT_TRUE(store_->keep().ok());
  EXPECT_EQ(state().value(), all_of(parts));
}

TEST_F(links_test, one_that_has_its_name_after_a_failure_keeps_its_links) {
  const auto parts = make_parts(files_, {10, 1000});
  ASSERT_TRUE(write_parts(*store_, 7, parts).ok());
  files_.set_fault([](std::string_view call, const std::string&) {
    return call == "sync_dir" ? absl::InternalError("it fails") : absl::OkStatus();
  });
  ASSERT_FALSE(store_->keep().ok());
  files_.set_fault(nullptr);
  ASSERT_TRUE(store_->give_up().ok());
  store_->removed().free_all();
  open();
  EXPECT_EQ(state().value(), all_of(parts));
}

TEST_F(links_test, a_flipped_bit_and_a_short_or_missing_link_are_corruption) {
  ASSERT_TRUE(keep_parts(*store_, 7, make_parts(files_, {10, 100, 10})).ok());
  const auto own = store_->newest()->path, link = "snapshots/" + links_in(files_).at(0);
  for (const auto& path : {own, link}) {
    const auto size = read_file(files_, path)->size();
    for (uint64_t at = path == link ? file_prefix.size() : 0; at < size; ++at) {
      flip_bit(files_, path, at, static_cast<int>(at % 8));
      EXPECT_TRUE(absl::IsDataLoss(state().status())) << path << " " << at;
      flip_bit(files_, path, at, static_cast<int>(at % 8));
    }
  }
  ASSERT_TRUE(state().ok());
  ASSERT_TRUE(files_.open(link, open_mode::existing).value()->truncate(50).ok());
  EXPECT_TRUE(absl::IsDataLoss(state().status()));
  ASSERT_TRUE(files_.remove(link).ok());
  EXPECT_TRUE(absl::IsDataLoss(state().status()));
}

TEST_F(links_test, a_quarantined_one_keeps_its_links_until_there_is_another) {
  const auto parts = make_parts(files_, {10, 1000});
  ASSERT_TRUE(keep_parts(*store_, 7, parts).ok());
  ASSERT_TRUE(store_->set_aside("it is corrupt").ok());
  open();
  const auto old = links_in(files_);
  EXPECT_EQ(old.size(), 1u);
  ASSERT_TRUE(keep_parts(*store_, 7, parts).ok());
  store_->removed().free_all();
  EXPECT_EQ(links_in(files_).size(), 1u);
  EXPECT_NE(links_in(files_), old);
  EXPECT_EQ(state().value(), all_of(parts));
}

TEST_F(links_test, its_own_file_is_not_taken_from_a_pipe_or_another_node) {
  ASSERT_TRUE(keep_parts(*store_, 7, make_parts(files_, {10, 1000})).ok());
  const auto [meta, path, name] = *store_->newest();
  EXPECT_FALSE(snapshot_reader::open_stream(*files_.open(path, open_mode::reading)).ok());
  ASSERT_TRUE(store_->receive(name).value()->add(*read_file(files_, path)).ok());
  EXPECT_TRUE(absl::IsDataLoss(store_->verify(name).status()));
}

TEST_F(links_test, a_power_cut_leaves_the_old_one_or_the_new_one_and_no_other_links) {
  bool was_cut = true;
  for (uint64_t cut = 1; was_cut; ++cut)
    for (uint64_t seed = 0; seed < 24; ++seed) {
      SCOPED_TRACE("power cut at " + std::to_string(cut) + ", seed " + std::to_string(seed));
      memory_env disk;
      auto store = *snapshot_store::open(disk, "snapshots");
      const auto old = make_parts(disk, {10, 1000});
      const auto next = make_parts(disk, {10, 2000, 10, 3000}, 100);
      ASSERT_TRUE(keep_parts(*store, 7, old).ok());
      disk.power_off_at(cut);
      const bool done = keep_parts(*store, 8, next).ok();
      store->removed().free_all();
      was_cut = disk.power_is_off();
      store.reset();
      disk.crash(seed);
      store = *snapshot_store::open(disk, "snapshots");
      const bool is_new = store->newest_meta() == meta_at(8);
      EXPECT_TRUE(is_new || !done);
      EXPECT_TRUE(read_snapshot(**store->read()).value() == all_of(is_new ? next : old));
      EXPECT_EQ(links_in(disk).size(), is_new ? 2u : 1u);
    }
}

TEST_F(links_test, a_file_whose_sync_failed_is_durable_when_a_later_snapshot_links_it) {
  for (uint64_t index = 100; index <= 1000; index += 100) {
    if (index > 500) files_.keep_lost_sectors_unwritten();
    const auto parts = make_parts(files_, {10, 20'000}, index);
    files_.set_fault([](std::string_view call, const std::string& path) {
      return call == "sync" && path.ends_with(".link") ? absl::UnavailableError("error")
                                                       : absl::OkStatus();
    });
    ASSERT_TRUE(keep_parts(*store_, index, parts).ok());
    files_.set_fault(nullptr);
    ASSERT_TRUE(keep_parts(*store_, index + 1, parts).ok());
    files_.crash(index);
    open();
    EXPECT_EQ(links_in(files_).size(), 1);
    EXPECT_EQ(store_->read().value()->verify(), absl::OkStatus());
  }
}

TEST_F(links_test, a_reader_that_the_store_does_not_know_reads_a_replaced_snapshot_to_its_end) {
  ASSERT_TRUE(keep_parts(*store_, 1, make_parts(files_, {a_block, a_block, 5, 5})).ok());
  const auto reader = snapshot_reader::open(files_, store_->newest()->path).value();
  ASSERT_TRUE(keep_parts(*store_, 2, make_parts(files_, {5}, 100)).ok());
  while (store_->removed().free_some()) continue;
  EXPECT_EQ(reader->verify(), absl::OkStatus());
}

}  // namespace
}  // namespace troupe::storage
