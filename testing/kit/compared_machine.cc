#include "testing/kit/compared_machine.h"

#include <stdexcept>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"

namespace troupe::sim {
namespace {

std::string quoted_bytes(std::string_view bytes) {
  return absl::StrCat("\"", absl::CHexEscape(std::string(bytes.substr(0, 80))), "\"");
}

// Empty when there is none.
std::string difference(const replica_history::observation& a,
                       const replica_history::observation& b) {
  if (a.result && b.result && a.result != b.result)
    return absl::StrCat("the result ", quoted_bytes(*a.result), " for ", quoted_bytes(*b.result));
  if (a.digest && b.digest && a.digest->scheme == b.digest->scheme && a.digest != b.digest)
    return "another digest";
  if (!a.answers || !b.answers) return "";
  for (auto i = a.answers->begin(), j = b.answers->begin(); i != a.answers->end(); ++i, ++j)
    if (*i != *j) return absl::StrCat("the answer ", quoted_bytes(*i), " for ", quoted_bytes(*j));
  return "";
}

class marked_snapshot final : public snapshot_source {
 public:
  explicit marked_snapshot(std::unique_ptr<snapshot_source> inner) : inner_(std::move(inner)) {}
  absl::StatusOr<std::string> next() override { return inner_->next(); }
  std::weak_ptr<void> mark() const { return inner_; }

 private:
  std::shared_ptr<snapshot_source> inner_;
};

class finished_digest final : public digest_source {
 public:
  explicit finished_digest(state_digest digest) : digest_(digest) {}
  std::optional<state_digest> next() override { return digest_; }

 private:
  state_digest digest_;
};

std::optional<state_digest> finished(std::unique_ptr<digest_source> source) {
  std::optional<state_digest> digest;
  while (source && !digest) digest = source->next();
  return digest;
}

}  // namespace

void replica_history::compare(log_index at, observation seen, std::string_view how) {
  const auto [first, is_new] = first_.try_emplace(at, seen);
  if (is_new) return;
  if (!first->second.digest) first->second.digest = seen.digest;
  if (!first->second.answers) first->second.answers = seen.answers;
  if (const auto what = difference(seen, first->second); !what.empty())
    fail(absl::StrCat("replicas first differ at index ", at.value, ": after ", std::string(how),
                      ", node ", seen.by.value, " has ", what, " (first seen at node ",
                      first->second.by.value, ")"));
}

void replica_history::fail(const std::string& why) {
  if (failure_.empty()) failure_ = why;
}

// Nodes divide the log into runs in different ways. Those that take single commands find the exact
// index.
void compared_machine::apply(log_index first, frames_view commands, frames& results) {
  while (!commands.empty()) {
    const auto run = take_front(commands, id_.value % 3 == 0 ? commands.size() : 1);
    apply_run(first, run, results);
    first += run.size();
  }
}

void compared_machine::apply_run(log_index first, frames_view commands, frames& results) {
  frames bare, own;
  for (const auto command : commands) bare.add(command.substr(prefix.size()));
  try {
    inner_->apply(first, bare, own);
    if (own.size() != bare.size())
      throw std::length_error("it did not add one result for each command");
  } catch (const std::exception& e) {
    history_->fail(absl::StrCat("the machine fails in the commands from index ", first.value,
                                " on: ", e.what()));
    return results.add_all(commands);
  }
  results.add_all(own);
  const auto last = first + (bare.size() - 1);
  auto result = own.begin();
  for (const auto command : bare) {
    const auto how = "the command " + quoted_bytes(command);
    if (first == last)
      observe(first, std::string(*result), how);
    else
      history_->compare(first, {id_, std::string(*result), {}, {}}, how);
    ++result;
    first = first.next();
  }
}

void compared_machine::skip(log_index last) {
  inner_->skip(last);
  observe(last, std::nullopt, "an entry without a command");
}

absl::Status compared_machine::restore(snapshot_source& from) {
  finish_late_digest();
  auto status = inner_->restore(from);
  if (status.ok())
    observe(from.last(), std::nullopt, "loading a snapshot");
  else
    history_->fail(absl::StrCat("the machine cannot load its snapshot of index ", from.last().value,
                                ": ", status.ToString()));
  return status;
}

std::unique_ptr<snapshot_source> compared_machine::begin_snapshot() {
  finish_late_digest();
  auto source = inner_->begin_snapshot();
  if (!source) return nullptr;
  auto marked = std::make_unique<marked_snapshot>(std::move(source));
  snapshot_ = marked->mark();
  return marked;
}

// Finished at once, so that the machine is free for the digest of the next entry.
std::unique_ptr<digest_source> compared_machine::begin_digest() {
  const auto digest = digest_now();
  return digest ? std::make_unique<finished_digest>(*digest) : nullptr;
}

std::optional<state_digest> compared_machine::digest_now() {
  finish_late_digest();
  return finished(snapshot_.expired() ? inner_->begin_digest() : nullptr);
}

void compared_machine::finish_late_digest() {
  if (!late_digest_) return;
  history_->compare(late_digest_at_, {id_, {}, finished(std::move(late_digest_)), {}},
                    "later entries were applied during its digest");
}

void compared_machine::observe(log_index at, std::optional<std::string> result,
                               std::string_view how) {
  replica_history::observation seen{id_, std::move(result), digest_now(), {}};
  auto& answers = seen.answers.emplace();
  for (const auto& question : queries_) inner_->query(question, answers);
  if (answers.size() != queries_.size())
    return history_->fail("the machine did not add exactly one result for a query");
  history_->compare(at, std::move(seen), how);
  if (!snapshot_.expired() || at.value % 8 != id_.value % 8) return;
  late_digest_ = inner_->begin_digest();
  late_digest_at_ = at;
}

}  // namespace troupe::sim
