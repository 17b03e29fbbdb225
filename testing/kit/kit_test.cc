#include "testing/kit/kit.h"

#include <chrono>
#include <set>
#include <sstream>

#include <gtest/gtest.h>

#include "actors/protocol/state/bytes_source.h"
#include "testing/seeds.h"

namespace troupe {
namespace {

// Adds numbers, and counts them. The wrong machines each change one function.
class adder : public machine {
 public:
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    for (const auto command : commands) {
      sum_ += value_of(std::stoull(std::string(command)));
      ++count_;
      results.add("ok");
    }
  }
  void query(std::string_view /*question*/, frames& results) override { results.add(text()); }
  std::unique_ptr<snapshot_source> begin_snapshot() override {
    return std::make_unique<bytes_source>(saved());
  }
  absl::Status restore(snapshot_source& from) override {
    sum_ = count_ = 0;
    std::istringstream(from.next().value()) >> sum_ >> count_;
    return absl::OkStatus();
  }
  std::unique_ptr<digest_source> begin_digest() override { return digest_of(text()); }

 protected:
  virtual uint64_t value_of(uint64_t number) { return number; }
  virtual std::string saved() const { return text(); }
  uint64_t& sum() { return sum_; }
  uint64_t sum() const { return sum_; }

 private:
  std::string text() const { return std::to_string(sum_) + " " + std::to_string(count_); }

  uint64_t sum_ = 0, count_ = 0;
};

struct reads_the_clock final : adder {
  uint64_t value_of(uint64_t /*number*/) override {
    return static_cast<uint64_t>(std::chrono::system_clock::now().time_since_epoch().count());
  }
};

// It has no snapshots, so only the order can make it differ.
struct iterates_by_address final : adder {
  uint64_t value_of(uint64_t number) override {
    all.insert(std::make_unique<uint64_t>(number));
    return **all.begin();
  }
  std::unique_ptr<snapshot_source> begin_snapshot() override { return nullptr; }
  std::set<std::unique_ptr<uint64_t>> all;
};

struct forgets_a_field : adder {
  std::string saved() const override { return std::to_string(sum()); }
};

struct forgets_a_field_and_has_no_digest final : forgets_a_field {
  std::unique_ptr<digest_source> begin_digest() override { return nullptr; }
};

struct depends_on_its_runs final : adder {
  void apply(log_index first, frames_view commands, frames& results) override {
    adder::apply(first, commands, results);
    sum() += first.value;
  }
};

struct digests_its_later_state final : adder {
  struct live final : digest_source {
    explicit live(const uint64_t* of) : sum(of) {}
    std::optional<state_digest> next() override { return state_digest{*sum}; }
    const uint64_t* sum;
  };
  std::unique_ptr<digest_source> begin_digest() override { return std::make_unique<live>(&sum()); }
};

struct has_no_snapshots final : adder {
  std::unique_ptr<snapshot_source> begin_snapshot() override { return nullptr; }
};

// Version 1 counts in tenths, and version 2 adds one to each number.
struct next_release : adder {
  version_range supported_versions() const override { return {0, 2}; }
  void set_version(machine_version now) override { version = now.value; }
  void migrate(machine_version to) override { sum() *= to.value == 1 ? 10 : 1; }
  uint64_t value_of(uint64_t number) override {
    return (version >= 1 ? 10 * number : number) + (version >= 2 ? 1 : 0);
  }
  uint64_t version = 0;
};

struct ignores_the_version final : next_release {
  void set_version(machine_version /*now*/) override {}
  ignores_the_version() { version = 2; }
};

template <class Machine>
machine_trial trial_of() {
  return {.machine = [] { return std::make_shared<Machine>(); },
          .command = [](std::mt19937_64& rng) { return std::to_string(rng() % 1000 + 1); }};
}

void expect_caught(const machine_trial& trial, const std::string& how) {
  const std::string said(simulate_machine(trial).message());
  for (const auto& part :
       std::vector<std::string>{"seed ", "replicas first differ at index ", how, "TROUPE_SEED="})
    EXPECT_NE(said.find(part), std::string::npos) << said;
}

TEST(kit_test, a_right_machine_passes) {
  EXPECT_EQ(simulate_machine(trial_of<adder>()), absl::OkStatus());
  EXPECT_EQ(simulate_machine(trial_of<has_no_snapshots>()), absl::OkStatus());
}

TEST(kit_test, a_machine_that_reads_the_clock_is_caught) {
  expect_caught(trial_of<reads_the_clock>(), "after the command");
}

TEST(kit_test, a_machine_that_iterates_by_address_is_caught) {
  expect_caught(trial_of<iterates_by_address>(), "after the command");
}

TEST(kit_test, a_machine_that_forgets_a_field_in_its_snapshot_is_caught) {
  expect_caught(trial_of<forgets_a_field>(), "after loading a snapshot");
  auto by_queries = trial_of<forgets_a_field_and_has_no_digest>();
  by_queries.queries = {"all"};
  expect_caught(by_queries, "has the answer");
}

TEST(kit_test, a_machine_that_depends_on_how_the_log_is_divided_is_caught) {
  expect_caught(trial_of<depends_on_its_runs>(), "after the command");
}

TEST(kit_test, a_digest_that_sees_later_commands_is_caught) {
  expect_caught(trial_of<digests_its_later_state>(), "during its digest");
}

TEST(kit_test, replicas_stay_equal_while_nodes_are_upgraded_and_rolled_back) {
  auto trial = trial_of<next_release>();
  trial.older = trial_of<adder>().machine;
  trial.seeds =
      std::getenv("SEEDS") != nullptr ? std::stoull(std::getenv("SEEDS")) : seeds_to_run(100);
  EXPECT_EQ(simulate_machine(trial), absl::OkStatus());
}

TEST(kit_test, a_rule_that_changes_before_the_switch_is_caught) {
  auto trial = trial_of<ignores_the_version>();
  trial.older = trial_of<adder>().machine;
  expect_caught(trial, "after the command");
}

}  // namespace
}  // namespace troupe
