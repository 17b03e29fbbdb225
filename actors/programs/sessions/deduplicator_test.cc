#include "actors/programs/sessions/deduplicator.h"

#include <vector>

#include <gtest/gtest.h>

#include "actors/programs/sessions/snapshot_section.h"

namespace troupe {
namespace {

// Appends each command to a text, which is its result.
class recorder : public machine {
 public:
  void apply(log_index first, frames_view commands, frames& results) override {
    EXPECT_GT(first, reached);
    for (const auto c : commands) results.add(text += c);
    reached = first + (commands.size() - 1);
  }
  void query(std::string_view, frames& results) override { results.add(text); }
  std::unique_ptr<snapshot_source> begin_snapshot() override {
    return with_section("RECORDER", text, nullptr);
  }
  absl::Status restore(snapshot_source& from) override {
    text = section_reader(from).take("RECORDER").value().value_or("no section");
    return absl::OkStatus();
  }
  void skip(log_index last) override { reached = last; }
  log_index applied() const override { return persistent ? reached : log_index(); }

  std::string text;
  log_index reached;
  bool persistent = false;
};

// Its records are durable only together with an entry.
class recorder_with_sessions final : public recorder, public session_storage {
 public:
  recorder_with_sessions() { persistent = true; }

  void apply(log_index first, frames_view commands, frames& results) override {
    recorder::apply(first, commands, results);
    commit();
  }
  void skip(log_index last) override {
    recorder::skip(last);
    commit();
  }
  records load_records() override {
    pending_.clear();
    return stored;
  }
  void store_record(const std::string& key, std::string value) override { pending_[key] = value; }
  absl::Status restore_with(snapshot_source& from, const records& all) override {
    stored = all;
    return restore(from);
  }

  records stored;

 private:
  void commit() {
    for (const auto& [key, value] : std::exchange(pending_, {})) {
      if (value.empty())
        stored.erase(key);
      else
        stored[key] = value;
    }
  }

  records pending_;
};

class deduplicator_test : public testing::Test {
 protected:
  // One command for each letter, in calls of one entry each, as the node may divide them.
  bundle_status bundle(bundle_header h, std::string_view letters) {
    h.count = static_cast<uint32_t>(letters.size());
    frames results;
    apply(header_entry(h), results);
    for (const char& letter : letters) apply({&letter, 1}, results);
    frames_view rest = results;
    const auto verdict = codec::decode<bundle_verdict>(*take_front(rest, 1).begin());
    answers_.assign(rest.begin(), rest.end());
    return verdict.value_or(bundle_verdict{bundle_status::expired}).status;
  }
  void apply(std::string_view entry, frames& results) {
    frames one;
    one.add(entry);
    outer_->apply(last_ = last_.next(), one, results);
  }
  void reload() {
    const auto source = outer_->begin_snapshot();
    const auto inner = std::make_shared<recorder>();
    auto outer = std::make_unique<deduplicator>(inner);
    ASSERT_TRUE(outer->restore(*source).ok());
    inner_ = inner;
    outer_ = std::move(outer);
  }

  using texts = std::vector<std::string>;
  std::shared_ptr<recorder> inner_ = std::make_shared<recorder>();
  std::unique_ptr<deduplicator> outer_ = std::make_unique<deduplicator>(inner_);
  log_index last_;
  texts answers_;
};

TEST_F(deduplicator_test, a_repeated_bundle_gets_its_first_results_also_after_a_snapshot) {
  ASSERT_EQ(bundle({7, 1, 1}, "ab"), bundle_status::applied);
  ASSERT_EQ(bundle({7, 2, 1}, "c"), bundle_status::applied);
  reload();
  EXPECT_EQ(bundle({7, 1, 1}, "ab"), bundle_status::applied);
  EXPECT_EQ(answers_, (texts{"a", "ab"}));
  EXPECT_EQ(inner_->text, "abc");
}

TEST_F(deduplicator_test, a_bundle_waits_for_the_one_before_unless_that_was_given_up) {
  ASSERT_EQ(bundle({7, 1, 1}, "a"), bundle_status::applied);
  EXPECT_EQ(bundle({7, 3, 2}, "c"), bundle_status::out_of_order);
  EXPECT_EQ(bundle({7, 3, 3}, "c"), bundle_status::applied);
  EXPECT_EQ(bundle({7, 2, 2}, "b"), bundle_status::results_lost);
  EXPECT_EQ(inner_->text, "ac");
}

TEST_F(deduplicator_test, an_evicted_session_cannot_repeat_a_bundle_and_can_go_on) {
  ASSERT_EQ(bundle({7, 1, 1}, "a"), bundle_status::applied);
  for (uint64_t other = 0; other < session_table::max_sessions; ++other)
    ASSERT_EQ(bundle({100 + other, 1, 1, last_.value}, ""), bundle_status::applied);
  reload();
  EXPECT_EQ(bundle({7, 1, 1}, "a"), bundle_status::expired);
  EXPECT_EQ(bundle({7, 2, 2, last_.value}, "b"), bundle_status::applied);
  EXPECT_EQ(inner_->text, "ab");
}

TEST_F(deduplicator_test, results_beyond_the_bound_are_dropped_and_their_bundle_is_not_repeated) {
  inner_->text.assign(session_table::max_result_bytes / 2, '.');
  ASSERT_EQ(bundle({7, 1, 1}, "a"), bundle_status::applied);
  ASSERT_EQ(bundle({8, 1, 1}, "b"), bundle_status::applied);
  EXPECT_EQ(bundle({7, 1, 1}, "a"), bundle_status::results_lost);
  EXPECT_EQ(bundle({8, 1, 1}, "b"), bundle_status::applied);
  EXPECT_TRUE(inner_->text.ends_with(".ab"));
}

TEST_F(deduplicator_test, commands_outside_a_bundle_pass_and_an_older_snapshot_loads) {
  frames entries, results;
  for (const auto& entry : texts{"x", header_entry({7, 1, 1, 0, 1}), "a", "y"}) entries.add(entry);
  outer_->apply(log_index(1), entries, results);
  EXPECT_EQ(results.size(), 4U);
  EXPECT_EQ(inner_->text, "xay");
  ASSERT_TRUE(outer_->restore(*with_section("RECORDER", "old", nullptr)).ok());
  EXPECT_EQ(inner_->text, "old");
}

TEST_F(deduplicator_test, a_machine_with_its_own_disk_gets_no_command_twice_after_a_restart) {
  inner_->persistent = true;
  ASSERT_EQ(bundle({7, 1, 1}, "ab"), bundle_status::applied);
  outer_ = std::make_unique<deduplicator>(inner_);
  EXPECT_EQ(outer_->applied_inside(), std::exchange(last_, {}));
  EXPECT_EQ(outer_->begin_snapshot(), nullptr) << "table and state are of different entries";
  bundle({7, 1, 1}, "ab");
  EXPECT_EQ(bundle({7, 1, 1}, "ab"), bundle_status::results_lost);
  EXPECT_EQ(bundle({7, 2, 2}, "c"), bundle_status::applied);
  EXPECT_EQ(inner_->text, "abc");
  EXPECT_NE(outer_->begin_snapshot(), nullptr);
}

TEST_F(deduplicator_test,
       a_machine_that_stores_the_sessions_restarts_at_any_entry_without_the_log) {
  const texts log{header_entry({7, 1, 1, 0, 2}),
                  "a",
                  "b",
                  header_entry({7, 1, 1, 0, 2}),
                  "a",
                  "b",
                  header_entry({7, 3, 2, 0, 1}),
                  "d",
                  header_entry({7, 2, 2, 0, 1}),
                  "c",
                  "x"};
  for (size_t crash_at = 0; crash_at <= log.size(); ++crash_at) {
    const auto inner = std::make_shared<recorder_with_sessions>();
    frames results;
    for (const size_t end : {crash_at, log.size()}) {
      outer_ = std::make_unique<deduplicator>(inner);
      for (last_ = outer_->applied(); last_.value < end;) apply(log[last_.value], results);
    }
    EXPECT_EQ(inner->text, "abcx") << crash_at;
    EXPECT_FALSE(outer_->took_effect(log_index(5), "a")) << crash_at;
  }
}

TEST_F(deduplicator_test, stored_sessions_come_with_a_snapshot_and_go_with_their_eviction) {
  ASSERT_EQ(bundle({7, 1, 1}, "a"), bundle_status::applied);
  const auto inner = std::make_shared<recorder_with_sessions>();
  ASSERT_TRUE(deduplicator(inner).restore(*outer_->begin_snapshot()).ok());
  outer_ = std::make_unique<deduplicator>(inner);
  EXPECT_EQ(bundle({7, 1, 1}, "a"), bundle_status::results_lost);
  for (uint64_t other = 0; other < session_table::max_sessions; ++other)
    ASSERT_EQ(bundle({100 + other, 1, 1, last_.value}, ""), bundle_status::applied);
  EXPECT_EQ(inner->stored.size(), session_table::max_sessions + 2);
  outer_ = std::make_unique<deduplicator>(inner);
  EXPECT_EQ(bundle({7, 1, 1}, "a"), bundle_status::expired);
  EXPECT_EQ(inner->text, "a");
}

// A snapshot does not say how much of a bundle is left, nor whether that is a repetition.
TEST_F(deduplicator_test, no_snapshot_is_made_within_a_bundle) {
  frames results;
  for (const auto& entry : texts{header_entry({7, 1, 1, 0, 2}), "a"}) {
    apply(entry, results);
    EXPECT_EQ(outer_->begin_snapshot(), nullptr);
  }
  apply("b", results);
  EXPECT_NE(outer_->begin_snapshot(), nullptr);
}

TEST_F(deduplicator_test, a_skipped_command_counts_for_its_bundle) {
  frames results;
  apply(header_entry({7, 1, 1, 0, 2}), results);
  outer_->skip(last_ = last_.next());
  apply("b", results);
  EXPECT_EQ(bundle({7, 1, 1}, "ab"), bundle_status::applied);
  EXPECT_EQ(answers_, (texts{"", "b"}));
  EXPECT_EQ(inner_->text, "b");
}

}  // namespace
}  // namespace troupe
