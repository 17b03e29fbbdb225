// What every env must do, on the real file system and in memory.
#include "storage/env/env.h"

#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <functional>

#include <glog/logging.h>
#include <gtest/gtest.h>

#include "storage/env/errors.h"
#include "storage/env/files.h"
#include "storage/env/memory_env.h"
#include "storage/env/posix_env.h"
#include "storage/env/retired_files.h"

namespace troupe::storage {
namespace {

struct variant {
  const char* name;
  std::function<std::unique_ptr<env>()> make;
};

class env_test : public testing::TestWithParam<variant> {
 protected:
  env_test() : files_(GetParam().make()) {
    const char* tmp = std::getenv("TEST_TMPDIR");
    static int counter = 0;
    dir_ = (tmp ? std::string(tmp) : testing::TempDir()) + "/env-" + std::to_string(::getpid()) +
           "-" + std::to_string(++counter);
    EXPECT_TRUE(files_->create_dirs(dir_).ok());
  }
  std::string path(const char* name) const { return dir_ + "/" + name; }
  std::unique_ptr<file> make(const char* name) {
    auto made = files_->open(path(name), open_mode::create);
    EXPECT_TRUE(made.ok()) << made.status();
    return *std::move(made);
  }

  std::unique_ptr<env> files_;
  std::string dir_;
};

TEST_P(env_test, an_uncached_read_takes_any_range_and_sees_unsynced_writes) {
  const auto f = make("f");
  std::string bytes;
  for (int i = 0; bytes.size() < 10000; ++i) bytes += std::to_string(i);
  ASSERT_TRUE(f->write(0, bytes).ok());
  for (const uint64_t offset : {0, 1, 4095, 4096, 9999})
    for (const uint64_t length : {0, 1, 4096, 4097, 20000})
      EXPECT_EQ(f->read_uncached(offset, length).value(), bytes.substr(offset, length));
  EXPECT_EQ(f->read_uncached(30000, 5).value(), "");
  EXPECT_TRUE(f->write(1, "unaligned").ok());
}

TEST_P(env_test, no_file_is_where_a_program_prints) {
  for (const int standard : {STDIN_FILENO, STDERR_FILENO}) {
    const int kept = ::dup(standard);
    ::close(standard);
    const auto f = make(standard == STDIN_FILENO ? "f" : "g");
    const auto printed = ::write(standard, "message", 7);
    ::dup2(kept, standard);
    ::close(kept);
    EXPECT_LT(printed, 0) << standard;
    EXPECT_EQ(*f->size(), 0u);
    EXPECT_TRUE(f->write(0, "hello").ok());
  }
}

// No descriptor can be opened until the env logs that it waits for one.
class descriptor_shortage final : public google::LogSink {
 public:
  descriptor_shortage() {
    EXPECT_EQ(::getrlimit(RLIMIT_NOFILE, &usual_), 0);
    const rlimit none{0, usual_.rlim_max};
    google::AddLogSink(this);
    ::setrlimit(RLIMIT_NOFILE, &none);
  }
  ~descriptor_shortage() override {
    ::setrlimit(RLIMIT_NOFILE, &usual_);
    google::RemoveLogSink(this);
  }

 private:
  void send(google::LogSeverity /*severity*/, const char* /*path*/, const char* /*file*/,
            int /*line*/, const google::LogMessageTime& /*time*/, const char* /*message*/,
            size_t /*length*/) override {
    ::setrlimit(RLIMIT_NOFILE, &usual_);
  }

  rlimit usual_{};
};

TEST_P(env_test, a_shortage_of_descriptors_delays_calls_and_fails_none) {
  const std::function<absl::Status()> calls[] = {
      [&] { return files_->open(path("f"), open_mode::create).status(); },
      [&] { return files_->list(dir_).status(); }, [&] { return files_->sync_dir(dir_); }};
  for (const auto& call : calls) {
    const descriptor_shortage shortage;
    const bool lacks = lacks_descriptors();
    const auto status = call();
    EXPECT_TRUE(lacks && status.ok()) << status;
  }
  EXPECT_FALSE(lacks_descriptors());
}

TEST_P(env_test, a_removed_file_is_not_cut_while_it_is_held_and_not_held_once_it_is_cut) {
  const auto bytes = make("f");
  ASSERT_TRUE(bytes->truncate(2 * retired_files::piece).ok());
  auto reader = *files_->open(path("f"), open_mode::reading);
  const auto late = *files_->open(path("f"), open_mode::reading);
  ASSERT_TRUE(reader->hold().ok());
  ASSERT_TRUE(files_->link(make("part")->path(), path("link")).ok());
  retired_files removed;
  ASSERT_TRUE(removed.add(*files_, path("f")).ok());
  removed.add_link(*files_, path("link"));
  EXPECT_FALSE(removed.free_some());
  removed.free_all();
  EXPECT_EQ(*bytes->size(), 2 * retired_files::piece);
  EXPECT_TRUE(*has_file(*files_, dir_, "link"));
  reader.reset();
  EXPECT_TRUE(removed.free_some());
  EXPECT_EQ(*bytes->size(), retired_files::piece);
  EXPECT_TRUE(absl::IsNotFound(late->hold()));
}

TEST_P(env_test, a_removed_file_that_has_another_name_is_not_cut) {
  const auto bytes = make("f");
  ASSERT_TRUE(bytes->write(0, "state").ok());
  ASSERT_TRUE(files_->link(path("f"), path("backup")).ok());
  retired_files removed;
  ASSERT_TRUE(removed.add(*files_, path("f")).ok());
  while (removed.free_some()) continue;
  EXPECT_TRUE(removed.empty());
  EXPECT_EQ(*read_file(*files_, path("backup")), "state");
}

TEST_P(env_test, the_disk_tells_how_much_it_can_take) {
  EXPECT_GT(files_->free_space(dir_), 0u);
  EXPECT_EQ(files_->free_space("no/such/directory"), UINT64_MAX);
}

TEST_P(env_test, what_is_written_is_read) {
  auto f = make("f");
  EXPECT_EQ(f->path(), path("f"));
  ASSERT_TRUE(f->write(0, "hello").ok());
  ASSERT_TRUE(f->write(8, "world").ok());
  ASSERT_TRUE(f->write(1, "E").ok());
  ASSERT_TRUE(f->sync().ok());
  EXPECT_EQ(*f->size(), 13u);
  EXPECT_EQ(*f->read(0, 100), std::string("hEllo\0\0\0world", 13));
  EXPECT_EQ(*f->read(8, 3), "wor");
  EXPECT_EQ(*f->read(13, 3), "");
  EXPECT_EQ(*f->read(99, 3), "");
}

TEST_P(env_test, truncation_cuts_and_extends_with_zeros) {
  auto f = make("f");
  ASSERT_TRUE(f->write(0, "hello").ok());
  ASSERT_TRUE(f->truncate(2).ok());
  EXPECT_EQ(*f->read(0, 100), "he");
  ASSERT_TRUE(f->truncate(4).ok());
  EXPECT_EQ(*f->read(0, 100), std::string("he\0\0", 4));
  ASSERT_TRUE(f->sync().ok());
}

TEST_P(env_test, allocation_changes_neither_size_nor_content) {
  auto f = make("f");
  ASSERT_TRUE(f->write(0, "x").ok());
  ASSERT_TRUE(f->allocate(1 << 20).ok());
  EXPECT_EQ(*f->read(0, 100), "x");
}

TEST_P(env_test, opening_says_whether_the_file_must_exist) {
  EXPECT_TRUE(absl::IsNotFound(files_->open(path("f"), open_mode::existing).status()));
  ASSERT_TRUE(make("f")->write(0, "x").ok());
  EXPECT_TRUE(absl::IsAlreadyExists(files_->open(path("f"), open_mode::create).status()));
  auto again = files_->open(path("f"), open_mode::existing);
  ASSERT_TRUE(again.ok());
  EXPECT_EQ(*(*again)->read(0, 5), "x");
}

TEST_P(env_test, a_link_is_a_second_name_that_outlives_the_first) {
  const auto f = make("f"), other = make("other");
  EXPECT_TRUE(absl::IsNotFound(other->open_beside("g").status()));
  EXPECT_TRUE(absl::IsNotFound(files_->link(path("none"), path("g"))));
  EXPECT_TRUE(absl::IsAlreadyExists(files_->link(path("f"), path("other"))));
  ASSERT_TRUE(files_->link(path("f"), path("g")).ok());
  ASSERT_TRUE(f->write(0, "x").ok());
  ASSERT_TRUE(files_->remove(path("f")).ok());
  EXPECT_EQ(*other->open_beside("g").value()->read(0, 5), "x");
}

TEST_P(env_test, files_are_listed_renamed_and_removed) {
  ASSERT_TRUE(make("b")->write(0, "b").ok());
  ASSERT_TRUE(make("a")->write(0, "a").ok());
  ASSERT_TRUE(files_->create_dirs(path("sub/dir")).ok());
  EXPECT_EQ(*files_->list(dir_), (std::vector<std::string>{"a", "b"}));
  ASSERT_TRUE(files_->rename(path("a"), path("b")).ok());
  EXPECT_EQ(*files_->list(dir_), (std::vector<std::string>{"b"}));
  EXPECT_EQ(*(*files_->open(path("b"), open_mode::existing))->read(0, 5), "a");
  ASSERT_TRUE(files_->remove(path("b")).ok());
  ASSERT_TRUE(files_->sync_dir(dir_).ok());
  EXPECT_TRUE(files_->list(dir_)->empty());
}

TEST_P(env_test, directories_are_renamed_and_exchanged_with_all_that_is_in_them) {
  ASSERT_TRUE(files_->create_dirs(path("a/log")).ok());
  ASSERT_TRUE(files_->create_dirs(path("ab")).ok());
  ASSERT_TRUE(files_->create_dirs(path("b")).ok());
  ASSERT_TRUE(make("a/log/f")->write(0, "a").ok());
  ASSERT_TRUE(make("b/g")->write(0, "b").ok());
  for (const char* dir : {"a/log", "a", "b"}) ASSERT_TRUE(files_->sync_dir(path(dir)).ok());
  const auto lock = files_->lock_dir(path("a"));
  ASSERT_TRUE(files_->exchange(path("a"), path("b")).ok());
  ASSERT_TRUE(files_->sync_dir(dir_).ok());
  EXPECT_EQ(*files_->list(path("b/log")), (std::vector<std::string>{"f"}));
  EXPECT_EQ(*files_->list(path("a")), (std::vector<std::string>{"g"}));
  EXPECT_FALSE(files_->lock_dir(path("b")).ok()) << "a lock is the directory's, not its name's";
  EXPECT_TRUE(files_->lock_dir(path("a")).ok());
  ASSERT_TRUE(files_->rename(path("b"), path("c")).ok());
  EXPECT_EQ(*files_->list(path("c/log")), (std::vector<std::string>{"f"}));
  EXPECT_TRUE(absl::IsNotFound(files_->list(path("b")).status()));
  EXPECT_TRUE(files_->list(path("ab"))->empty());
  EXPECT_TRUE(absl::IsNotFound(files_->exchange(path("a"), path("b"))));
}

TEST_P(env_test, errors_name_the_file) {
  const auto mentions = [](const absl::Status& s, const std::string& name) {
    return s.message().find(name) != absl::string_view::npos;
  };
  EXPECT_TRUE(mentions(files_->remove(path("gone")), path("gone")));
  EXPECT_TRUE(mentions(files_->rename(path("gone"), path("x")), path("gone")));
  EXPECT_TRUE(mentions(files_->open(path("gone"), open_mode::existing).status(), path("gone")));
  const auto nowhere = files_->list(path("gone")).status();
  EXPECT_TRUE(absl::IsNotFound(nowhere));
  EXPECT_TRUE(mentions(nowhere, path("gone")));
  EXPECT_TRUE(absl::IsNotFound(files_->open(path("gone/f"), open_mode::create).status()));
}

TEST_P(env_test, a_directory_has_one_user_at_a_time) {
  auto lock = files_->lock_dir(dir_);
  ASSERT_TRUE(lock.ok()) << lock.status();
  const auto second = files_->lock_dir(dir_).status();
  EXPECT_TRUE(absl::IsFailedPrecondition(second));
  EXPECT_EQ(second.message(), "directory " + dir_ + " is in use by another process");
  lock->reset();
  EXPECT_TRUE(files_->lock_dir(dir_).ok());
}

TEST(posix_env_test, a_path_of_far_too_many_folders_is_refused) {
  std::string deep;
  for (int i = 0; i < 500'000; ++i) deep += "a/";
  EXPECT_FALSE(make_posix_env()->create_dirs(deep).ok());
}

INSTANTIATE_TEST_SUITE_P(
    envs, env_test,
    testing::Values(variant{"posix", [] { return make_posix_env(); }},
                    variant{"posix_without_sync", [] { return make_posix_env(sync_mode::never); }},
                    variant{"memory", [] { return std::make_unique<memory_env>(); }}),
    [](const auto& info) { return info.param.name; });

// A running program can be read but not written.
TEST(posix_env_test, what_is_only_read_need_not_be_writable) {
  const auto files = make_posix_env(sync_mode::always);
  EXPECT_FALSE(files->open("/proc/self/exe", open_mode::existing).ok());
  const auto program = files->open("/proc/self/exe", open_mode::reading);
  ASSERT_TRUE(program.ok()) << program.status();
  EXPECT_EQ((*program)->read(1, 3).value(), "ELF");
}

}  // namespace
}  // namespace troupe::storage
