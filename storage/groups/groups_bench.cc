// What groups cost on a real disk: creating and reopening many, and appending to 64 of them.
//
//   groups_bench <directory that does not exist> [groups]
#include <malloc.h>

#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <thread>
#include <vector>

#include <absl/strings/str_cat.h>

#include "proto/check.h"
#include "storage/conformance/replay.h"
#include "storage/groups/group_storage.h"
#include "storage/test_batches.h"

namespace troupe::storage {
namespace {

constexpr size_t busy_groups = 64, writers = 4, rounds = 2000;

void must(const absl::Status& status) { TROUPE_CHECK(status.ok(), "the disk works"); }

template <class Work>
void timed(const char* what, size_t count, Work work) {
  const auto begun = std::chrono::steady_clock::now();
  const auto cpu = std::clock();
  work();
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun;
  const auto n = static_cast<double>(count);
  std::printf("%-22s %7.3f s %9.0f a second %9.1f us of CPU each\n", what, took.count(),
              n / took.count(), static_cast<double>(std::clock() - cpu) * 1e6 / CLOCKS_PER_SEC / n);
}

void append_one(log_storage& to, size_t bytes = 256) {
  must(to.append({{batch_after(to.tail(), leader_of(1), 1, bytes)}}));
  must(to.sync());
}

// Each writer commits after one append to each of its groups.
void append_in_threads(group_storage& host, const std::vector<group_files>& groups) {
  std::atomic<size_t> working = writers;
  std::vector<std::jthread> threads;
  threads.reserve(writers);
  for (size_t w = 0; w < writers; ++w)
    threads.emplace_back([&, w] {
      for (size_t round = 0; round < rounds; ++round) {
        for (size_t i = w; i < busy_groups; i += writers) append_one(*groups[i].log);
        must(host.commit());
      }
      --working;
    });
  for (; working != 0; std::this_thread::sleep_for(std::chrono::milliseconds(5)))
    if (host.wants_checkpoint()) must(host.checkpoint());
}

// The smallest batches have the largest overhead.
void fill_caches(group_storage& host, const std::vector<group_files>& groups) {
  const auto memory = mallinfo2().uordblks;
  for (size_t i = 0; i < busy_groups; ++i)
    for (size_t round = 0; round < rounds; ++round) append_one(*groups[i].log, 1);
  must(host.checkpoint());
  std::printf("%zu bytes more with a full cache\n", (mallinfo2().uordblks - memory) / busy_groups);
}

void measure(const std::string& dir, size_t count) {
  std::shared_ptr<group_storage> host;
  std::vector<group_files> groups;
  const auto start = [&] { host = open_groups_on_disk({dir, node_id(1)}).value(); };
  const auto open_all = [&] {
    for (size_t i = 0; i < count; ++i)
      groups.push_back(host->open(absl::StrCat("g", i), i + 1).value());
  };
  timed("set up the host", 1, start);
  const auto memory = mallinfo2().uordblks;
  timed("put records", count, [&] {
    for (size_t i = 0; i < count; ++i) must(host->put(absl::StrCat("g", i), "record"));
  });
  timed("create groups", count, open_all);
  for (const auto& g : groups) append_one(*g.log);
  std::printf("%zu bytes of memory for each group\n", (mallinfo2().uordblks - memory) / count);
  timed("close", count, [&] {
    groups.clear();
    host.reset();
  });
  timed("start the host", 1, start);
  timed("reopen groups", count, open_all);
  timed("checkpoint", count, [&] { must(host->checkpoint()); });
  fill_caches(*host, groups);
  timed("append 256 bytes", busy_groups * rounds, [&] { append_in_threads(*host, groups); });
}

}  // namespace
}  // namespace troupe::storage

int main(int argc, char** argv) {
  const size_t count = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 1000;
  if (argc < 2 || std::filesystem::exists(argv[1]) || count < troupe::storage::busy_groups) {
    std::fputs("usage: groups_bench <directory that does not exist> [groups, 64 or more]\n",
               stderr);
    return 2;
  }
  troupe::storage::trace_nothing();
  troupe::storage::measure(argv[1], count);
  std::filesystem::remove_all(argv[1]);
}
