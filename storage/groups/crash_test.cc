// Several groups make random calls on one host. The process or the power ends at every writing
// call, and again during recovery. No group loses what was committed, or finds its log corrupt.
//
// A failure prints how to replay it: TROUPE_GROUPS=<seed>:<cut>.
#include <array>
#include <optional>

#include <absl/strings/str_cat.h>

#include "storage/groups/group_scene.h"

namespace troupe::storage {
namespace {

constexpr uint64_t with_large_appends = 10;  // the first such seed

class scripted_host {
 public:
  explicit scripted_host(uint64_t seed) : random_(seed) {
    if (seed >= with_large_appends) options_.large_append = KiB(1);
    for (size_t i = 0; i < groups_.size(); ++i) {
      groups_[i].name = absl::StrCat("g", i);
      begin_script(groups_[i]);
    }
  }

  memory_env& disk() { return *disk_; }

  // Opens everything; kInternal when a group holds what it must not.
  absl::Status start() {
    TROUPE_TRY_LET(host_, open_groups(*disk_, options_));
    for (auto& g : groups_) TROUPE_TRY(open(g));
    return absl::OkStatus();
  }

  absl::Status run(int steps) {
    for (int i = 0; i < steps; ++i) TROUPE_TRY(step());
    return absl::OkStatus();
  }

  // The process ends, and with `remains` the power too.
  void end(std::optional<uint64_t> remains) {
    auto left = std::make_unique<memory_env>(*disk_);
    disk_->power_off_at(1);
    for (auto& g : groups_) g.calls->close();
    host_.reset();
    disk_ = std::move(left);
    if (remains) disk_->crash(*remains);
  }

 private:
  struct group {
    std::string name;
    uint64_t incarnation = 1;
    bool erasing = false;
    crash_oracle oracle;
    std::unique_ptr<script> calls;
  };

  void begin_script(group& g) {
    g.oracle = {};
    const auto opener = [this, &g] { return committing_log::open(host_, g.name, g.incarnation); };
    g.calls = std::make_unique<script>(opener, g.oracle, random_.below(1'000'000));
    if (&g != groups_.data()) g.calls->remove_purged_too();
  }

  // An interrupted erase leaves the old group as it was, or nothing.
  absl::Status open(group& g) {
    {
      TROUPE_TRY_LET(const auto files, host_->open(g.name, g.incarnation + (g.erasing ? 1 : 0)));
      if (const auto lost = files.log->lost()) return absl::InternalError(lost->where);
      if (files.log->incarnation() != g.incarnation) begin_script(g);
      g.incarnation = files.log->incarnation();
      g.erasing = false;
    }
    TROUPE_TRY(g.calls->open());
    const auto wrong = g.calls->judge();
    return wrong.empty() ? absl::OkStatus() : absl::InternalError(g.name + ": " + wrong);
  }

  absl::Status step() {
    auto& g = groups_[random_.below(groups_.size())];
    const uint64_t dice = random_.below(100);
    if (dice < 3) return host_->checkpoint();
    if (dice < 10) return commit();
    if (dice >= 95) return host_->wipe_journal().status();
    if (dice >= 12) return g.calls->run(1);
    g.calls->close();
    g.erasing = true;
    TROUPE_TRY(host_->erase(g.name));
    ++g.incarnation;
    g.erasing = false;
    begin_script(g);
    return open(g);
  }

  // One commit serves all groups.
  absl::Status commit() {
    TROUPE_TRY(host_->commit());
    for (auto& g : groups_) g.oracle.log_is_durable();
    return absl::OkStatus();
  }

  numbers random_;
  group_storage_options options_ = tiny_host();
  std::unique_ptr<memory_env> disk_ = std::make_unique<memory_env>();
  std::shared_ptr<group_storage> host_;
  std::array<group, 3> groups_;
};

// Runs until the end that is planned at a call. False when there were fewer calls.
bool run_until(scripted_host& host, uint64_t call, int steps) {
  host.disk().power_off_at(call);
  auto status = host.start();
  if (status.ok()) status = host.run(steps);
  const bool was_cut = host.disk().power_is_off();
  EXPECT_TRUE(status.ok() || (was_cut && absl::IsAborted(status))) << status;
  return was_cut;
}

// A kill leaves unsynced bytes and names, which the power cut after it may take.
bool survives(uint64_t seed, uint64_t cut, bool killed) {
  scripted_host host(seed);
  const bool was_cut = run_until(host, cut, 120);
  host.end(killed ? std::nullopt : std::optional(cut + 1000 * seed));
  run_until(host, 1 + (cut * 7 + seed) % 40, 10);
  host.end(cut + 500);
  for (uint64_t again = 0; again < 2; ++again) {
    run_until(host, 1'000'000, 10);
    host.end(cut + again);
  }
  return was_cut;
}

void end_at_every_call(bool killed) {
  const auto only = replayed("TROUPE_GROUPS");
  for (const uint64_t seed : {killed ? 3 : 1, killed ? 4 : 2, killed ? 11 : 10}) {
    uint64_t cut = 0;
    for (bool was_cut = true; was_cut && !testing::Test::HasFailure();) {
      const auto run = absl::StrCat(seed, ":", ++cut);
      SCOPED_TRACE("replay with TROUPE_GROUPS=" + run);
      was_cut = only && *only != run ? cut < 10'000 : survives(seed, cut, killed);
    }
    EXPECT_TRUE(cut > 300 || testing::Test::HasFailure()) << "each call is cut";
  }
}

TEST(crash_test, a_power_cut_at_every_call_and_in_recovery_loses_nothing_committed) {
  end_at_every_call(false);
}

// False when there were fewer syncs.
bool survives_failed_sync(uint64_t seed, uint64_t number) {
  scripted_host host(seed);
  if (seed % 2 == 0) host.disk().keep_lost_sectors_unwritten();
  uint64_t syncs = 0;
  host.disk().set_fault([&](std::string_view call, const std::string& path) {
    const bool fails = call == "sync" && ++syncs == number;
    return fails ? absl::UnavailableError(path + ": input/output error") : absl::OkStatus();
  });
  auto status = host.start();
  if (status.ok()) status = host.run(200);
  EXPECT_TRUE(status.ok() || absl::IsUnavailable(status)) << status;
  host.end(std::nullopt);
  for (uint64_t again = 0; again < 2; ++again) {
    run_until(host, 1'000'000, static_cast<int>(number % 8));
    host.end(number + again);
  }
  return syncs >= number;
}

TEST(crash_test, a_restart_after_any_failed_sync_and_a_power_cut_lose_nothing_committed) {
  const auto only = replayed("TROUPE_GROUPS");
  for (const uint64_t seed : {5, 6, 7, 8, 12, 13}) {
    uint64_t number = 0;
    for (bool failed = true; failed && !testing::Test::HasFailure();) {
      const auto run = absl::StrCat(seed, ":", ++number);
      SCOPED_TRACE("replay with TROUPE_GROUPS=" + run);
      failed = only && *only != run ? number < 10'000 : survives_failed_sync(seed, number);
    }
    EXPECT_TRUE(number > 50 || testing::Test::HasFailure()) << "each sync fails";
  }
}

TEST(crash_test, a_kill_at_every_call_and_a_power_cut_after_it_lose_nothing_committed) {
  end_at_every_call(true);
}

}  // namespace
}  // namespace troupe::storage
