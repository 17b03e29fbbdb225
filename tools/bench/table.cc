#include "tools/bench/table.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "absl/flags/flag.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "storage/try.h"

ABSL_FLAG(std::vector<std::string>, clients, (std::vector<std::string>{"1", "64", "1024", "4096"}),
          "numbers of clients, a table row for each");
ABSL_FLAG(uint64_t, operations, 0, "commands in each run; 0: as many as take --seconds");
ABSL_FLAG(double, seconds, 2, "about how long a run takes; shorter ones before it find its size");
ABSL_FLAG(double, rate, 0,
          "commands a second. They are sent when they are due and a client is free, and a latency "
          "counts from when they were due; 0: a client sends when it has its answers");
ABSL_FLAG(uint64_t, batch, 1, "commands that each client has outstanding");
ABSL_FLAG(uint64_t, value_bytes, 0, "bytes of each command's value");
ABSL_FLAG(
    uint64_t, runs, 5,
    "runs of each row; the one with the median rate is printed, or with --rate the median p99");
ABSL_FLAG(std::string, dir, "",
          "where logs on the disk are (a new directory in the system's temporary one)");

namespace troupe::bench {
namespace {

absl::StatusOr<std::vector<size_t>> rows() {
  std::vector<size_t> all;
  for (const auto& text : absl::GetFlag(FLAGS_clients)) {
    all.push_back(0);
    if (!absl::SimpleAtoi(text, &all.back()) || all.back() == 0)
      return absl::InvalidArgumentError("--clients takes numbers from 1, not '" + text + "'");
  }
  return all;
}

// The commands in each run of a row.
absl::StatusOr<uint64_t> operations_for(const subject& s, work w) {
  if (const uint64_t wanted = absl::GetFlag(FLAGS_operations); wanted != 0) return wanted;
  const double seconds = absl::GetFlag(FLAGS_seconds);
  const auto at = [&](double rate) { return static_cast<uint64_t>(rate * seconds) + 1; };
  if (w.rate != 0) return at(w.rate);
  // The first trial does not count: it waits for connections, and for groups that sleep.
  w.operations = w.clients * w.batch;
  TROUPE_TRY(s.run(w).status());
  for (;; w.operations *= 3) {
    TROUPE_TRY_LET(const auto trial, s.run(w));
    if (trial.seconds >= seconds / 6) return at(trial.rate());
  }
}

absl::StatusOr<measured> median_run(const subject& s, const work& w) {
  std::vector<measured> all;
  for (uint64_t i = 0; i < std::max<uint64_t>(1, absl::GetFlag(FLAGS_runs)); ++i) {
    auto m = s.run(w);
    if (!m.ok()) return m.status();
    if (m->failures != 0) std::printf("         %lu commands failed\n", m->failures);
    if (m->lost_leaders != 0) std::printf("         %lu leaders were lost\n", m->lost_leaders);
    all.push_back(*std::move(m));
  }
  std::ranges::sort(all, {}, [&](const measured& m) {
    return w.rate == 0 ? m.rate() : static_cast<double>(m.percentile(0.99));
  });
  return std::move(all[all.size() / 2]);
}

void print_head(const std::string& command) {
  std::printf("%8s %12s %10s %14s %10s %10s %10s %10s\n", "clients", (command + "/s").c_str(),
              "ns/op", absl::StrCat("cpu-s/M ", command, "s").c_str(), "p50 us", "p99 us",
              "p999 us", "MiB");
}

void print_row(size_t clients, const measured& m) {
  const auto n = static_cast<double>(m.operations);
  const auto us = [&](double p) { return static_cast<double>(m.percentile(p)) / 1e3; };
  std::printf("%8zu %12.0f %10.0f %14.2f %10.1f %10.1f %10.1f %10lu\n", clients, m.rate(),
              m.seconds * 1e9 / n, m.used.cpu_seconds * 1e6 / n, us(0.50), us(0.99), us(0.999),
              m.used.resident_bytes >> 20);
  std::fflush(stdout);
}

}  // namespace

uint64_t value_bytes() { return absl::GetFlag(FLAGS_value_bytes); }

bool is_open_loop() { return absl::GetFlag(FLAGS_rate) != 0; }

absl::Status check_table_flags() {
  if (const double rate = absl::GetFlag(FLAGS_rate); !(rate == 0 || (rate >= 1e-3 && rate <= 1e9)))
    return absl::InvalidArgumentError("--rate must be 0, or from 0.001 to 1e9");
  if (const double seconds = absl::GetFlag(FLAGS_seconds); !(seconds > 0 && seconds <= 86'400))
    return absl::InvalidArgumentError("--seconds must be above 0 and at most 86400");
  if (absl::GetFlag(FLAGS_batch) == 0)
    return absl::InvalidArgumentError("--batch must be at least 1");
  const auto clients = rows();
  if (!clients.ok()) return clients.status();
  // The node's edge would refuse more than this as busy.
  const auto crowd = clients->empty() ? 0 : *std::ranges::max_element(*clients);
  if (crowd * absl::GetFlag(FLAGS_batch) * (value_bytes() + 4) > (24 << 20))
    return absl::InvalidArgumentError(
        "clients x batch x value_bytes is more than the 24 MiB that may wait at once; "
        "give fewer --clients");
  return absl::OkStatus();
}

absl::Status print_table(const subject& s) {
  const auto clients = rows();
  if (!clients.ok()) return clients.status();
  print_head(s.command);
  for (const size_t n : *clients) {
    work w{0, n, absl::GetFlag(FLAGS_batch), value_bytes(), absl::GetFlag(FLAGS_rate)};
    TROUPE_TRY_LET(w.operations, operations_for(s, w));
    const auto m = median_run(s, w);
    if (!m.ok()) return m.status();
    print_row(n, *m);
  }
  return absl::OkStatus();
}

scratch_dir::scratch_dir(bool wanted) {
  if (!wanted) return;
  path_ = absl::GetFlag(FLAGS_dir);
  if (!path_.empty()) return;
  auto pattern = (std::filesystem::temp_directory_path() / "troupe-bench-XXXXXX").string();
  if (::mkdtemp(pattern.data()) == nullptr) return;
  path_ = pattern;
  remove_ = true;
}

scratch_dir::~scratch_dir() {
  std::error_code ignored;
  if (remove_) std::filesystem::remove_all(path_, ignored);
}

}  // namespace troupe::bench
