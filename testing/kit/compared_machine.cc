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
  for (auto i = a.answers.begin(), j = b.answers.begin(); i != a.answers.end(); ++i, ++j)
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

}  // namespace

void replica_history::compare(log_index at, observation seen, std::string_view how) {
  const auto [first, is_new] = first_.try_emplace(at, seen);
  if (is_new) return;
  if (!first->second.digest) first->second.digest = seen.digest;
  if (const auto what = difference(seen, first->second); !what.empty())
    fail(absl::StrCat("replicas first differ at index ", at.value, ": after ", std::string(how),
                      ", node ", seen.by.value, " has ", what, " (first seen at node ",
                      first->second.by.value, ")"));
}

void replica_history::fail(const std::string& why) {
  if (failure_.empty()) failure_ = why;
}

void compared_machine::apply(log_index first, frames_view commands, frames& results) {
  for (const auto command : commands) {
    frames one, result;
    one.add(command.substr(prefix.size()));
    const auto how = "the command " + quoted_bytes(*one.begin());
    try {
      inner_->apply(first, one, result);
      if (result.size() != 1) throw std::length_error("it did not add exactly one result");
    } catch (const std::exception& e) {
      history_->fail(
          absl::StrCat("the machine fails at index ", first.value, ", ", how, ": ", e.what()));
      return results.add({});
    }
    results.add_all(result);
    observe(first, std::string(*result.begin()), how);
    first = first.next();
  }
}

void compared_machine::skip(log_index last) {
  inner_->skip(last);
  observe(last, std::nullopt, "an entry without a command");
}

absl::Status compared_machine::restore(snapshot_source& from) {
  auto status = inner_->restore(from);
  if (status.ok())
    observe(from.last(), std::nullopt, "loading a snapshot");
  else
    history_->fail(absl::StrCat("the machine cannot load its snapshot of index ", from.last().value,
                                ": ", status.ToString()));
  return status;
}

std::unique_ptr<snapshot_source> compared_machine::begin_snapshot() {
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
  const auto source = snapshot_.expired() ? inner_->begin_digest() : nullptr;
  std::optional<state_digest> digest;
  while (source && !digest) digest = source->next();
  return digest;
}

void compared_machine::observe(log_index at, std::optional<std::string> result,
                               std::string_view how) {
  replica_history::observation seen{id_, std::move(result), digest_now(), {}};
  for (const auto& question : queries_) inner_->query(question, seen.answers);
  if (seen.answers.size() != queries_.size())
    return history_->fail("the machine did not add exactly one result for a query");
  history_->compare(at, std::move(seen), how);
}

}  // namespace troupe::sim
