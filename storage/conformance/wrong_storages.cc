// The conformance suite, instantiated for storages that each break one rule of log_storage.h.
// wrong_storages_test.py expects it to fail for all but the one named `none`.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "storage/log_storage_conformance.h"
#include "storage/memory_storage.h"

namespace troupe::storage {
namespace {

// "FORGETS_at_WHEN" loses a fact in that call; with "_on_disk" that shows only after reopening.
std::vector<std::string> mistakes() {
  std::vector<std::string> all = {"none",
                                  "appends_without_checking",
                                  "truncation_keeps_entries",
                                  "purge_keeps_entries",
                                  "purge_takes_one_more",
                                  "reset_keeps_entries",
                                  "reset_loses_checksum",
                                  "read_ignores_limit",
                                  "one_run_only"};
  for (const char* fact : {"vote", "committed_flag", "joined", "lease", "incarnation"}) {
    for (const char* call : {"append", "truncation", "purge", "reset"}) {
      all.push_back(std::string(fact) + "_at_" + call);
      all.push_back(all.back() + "_on_disk");
    }
  }
  return all;
}

class wrong_storage final : public log_storage, public storage_host {
 public:
  explicit wrong_storage(std::string mistake) : mistake_(std::move(mistake)) {}

  log_storage& storage() override { return *this; }
  void reopen() override { forgotten_ = forgotten_on_disk_; }

  uint64_t incarnation() const override { return forgotten_ == "incarnation" ? 0 : 77; }
  vote saved_vote() const override {
    auto saved = right_.saved_vote();
    saved.committed = saved.committed && forgotten_ != "committed_flag";
    return forgotten_ == "vote" ? vote() : saved;
  }
  bool joined() const override { return right_.joined() && forgotten_ != "joined"; }
  duration saved_lease() const override {
    return forgotten_ == "lease" ? duration() : right_.saved_lease();
  }
  log_tail tail() const override { return right_.tail(); }
  log_tail purged() const override { return right_.purged(); }
  std::vector<leader_run> runs() const override {
    auto all = right_.runs();
    if (mistake_ == "one_run_only" && !all.empty()) all.resize(1);
    return all;
  }

  absl::Status save_vote(const vote& v) override {
    remember({"vote", "committed_flag"});
    return right_.save_vote(v);
  }
  absl::Status save_lease(duration lease) override {
    remember({"lease"});
    return right_.save_lease(lease);
  }
  absl::Status append(std::span<const batch_ptr> batches) override {
    forget_at("append");
    const auto status = right_.append(batches);
    return mistake_ == "appends_without_checking" ? absl::OkStatus() : status;
  }
  absl::Status truncate_after(log_index last) override {
    forget_at("truncation");
    return mistake_ == "truncation_keeps_entries" ? absl::OkStatus() : right_.truncate_after(last);
  }
  absl::Status purge(log_index last) override {
    forget_at("purge");
    if (mistake_ == "purge_keeps_entries") return absl::OkStatus();
    return right_.purge(mistake_ == "purge_takes_one_more" ? last.next() : last);
  }
  absl::Status reset(const log_tail& to) override {
    forget_at("reset");
    if (mistake_ == "reset_keeps_entries") return absl::OkStatus();
    return right_.reset(mistake_ == "reset_loses_checksum" ? log_tail{to.last} : to);
  }
  absl::StatusOr<std::vector<batch_ptr>> read(log_index from, byte_count limit) override {
    return right_.read(from, mistake_ == "read_ignores_limit" ? no_bound : limit);
  }
  absl::Status sync() override { return right_.sync(); }
  bool has_room() const override { return true; }
  absl::Status make_room() override { return absl::OkStatus(); }

 private:
  void forget_at(const std::string& call) {
    const auto at = mistake_.find("_at_" + call);
    if (at == std::string::npos) return;
    forgotten_on_disk_ = mistake_.substr(0, at);
    if (!mistake_.ends_with("_on_disk")) forgotten_ = forgotten_on_disk_;
  }
  void remember(const std::vector<std::string>& facts) {
    if (std::ranges::count(facts, forgotten_on_disk_) != 0) forgotten_ = forgotten_on_disk_ = "";
  }

  const std::string mistake_;
  memory_storage right_;
  std::string forgotten_;
  std::string forgotten_on_disk_;
};

std::vector<log_storage_conformance::ParamType> wrong_hosts() {
  std::vector<log_storage_conformance::ParamType> all;
  for (const auto& mistake : mistakes())
    all.emplace_back([mistake] { return std::make_unique<wrong_storage>(mistake); });
  return all;
}

INSTANTIATE_TEST_SUITE_P(wrong, log_storage_conformance, testing::ValuesIn(wrong_hosts()),
                         [](const auto& each) { return mistakes()[each.index]; });

}  // namespace
}  // namespace troupe::storage
