#include "actors/protocol/recorder/machine_activity.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include <xxhash.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/protocol/recorder/activity_monitor.h"
#include "actors/protocol/recorder/key_text.h"
#include "proto/mix_hash.h"
#include "proto/trace.h"

namespace troupe {
namespace {

// Every fingerprint has this bit. It is cleared in that of the running request if equal work has
// succeeded here.
constexpr uint64_t unproven_bit = 1;

using kept_request = decltype(harmful_requests::newest)::value_type;

// In harmful_requests, a number without that bit is a type of message whose handler is held back.
uint64_t mark_of_hold(uint32_t type) { return uint64_t{type} << 1; }
bool is_hold(uint64_t kept) { return kept != 0 && (kept & unproven_bit) == 0; }

core::suspect suspect_of(uint64_t running) {
  if (running == 0) return {};
  return {.fingerprint = running | unproven_bit, .has_succeeded = (running & unproven_bit) == 0};
}

}  // namespace

machine_activity::machine_activity(recorder in, std::shared_ptr<const command_format> format,
                                   std::function<instant()> now)
    : recorder_(std::move(in)), format_(std::move(format)), now_(std::move(now)) {}

void machine_activity::connect(std::shared_ptr<handler_holds> holds,
                               std::function<void(core::suspect)> refute) {
  holds_ = std::move(holds);
  refute_ = std::move(refute);
}

bool machine_activity::time_slice::is_over() {
  const auto at = now();
  if (!end_) end_ = at + length;
  return at >= *end_;
}

machine_activity::scope::scope(machine_activity& of, machine_work work, log_index at) : of_(of) {
  thread_local const monitored_thread monitored(of_thread);
  of.recorder_.access();
  of.begin(work, at, at);
  of_thread.store(&of, relaxed);
}

machine_activity::scope::~scope() {
  of_thread.store(nullptr, relaxed);
  of_.count_step();
  if (!of_.record_.has_failed.load(relaxed)) of_.record_.work.store(machine_work::none, relaxed);
}

// A write to the record may wait for the disk. The monitor must not blame the request for that, so
// it reads a copy of the fingerprint, which is set later and cleared earlier.
machine_activity::request::request(std::string_view bytes, uint32_t type, request_id id) {
  if (of_ == nullptr) return;
  fingerprint_ = mix_hash(type, XXH3_64bits(bytes.data(), bytes.size())) | unproven_bit;
  if (!of_->suspects_.empty()) verdict_ = of_->suspects_.judge(fingerprint_, id, of_->now_());
  if (verdict_.what != action::run) return;
  const bool is_proven = of_->success_slot(fingerprint_) == fingerprint_;
  const auto fingerprint = is_proven ? fingerprint_ & ~unproven_bit : fingerprint_;
  of_->record_.fingerprint.store(fingerprint, relaxed);
  of_->count_step();
  of_->id_.store(id, relaxed);
  of_->fingerprint_.store(fingerprint, relaxed);
}

machine_activity::request::~request() {
  if (of_ == nullptr || verdict_.what != action::run) return;
  of_->fingerprint_.store(0, relaxed);
  auto& record = of_->record_;
  if (record.has_failed.load(relaxed)) return;
  of_->end_handler();
  record.fingerprint.store(0, relaxed);
  if (!std::exchange(of_->is_held_, false)) of_->on_success(fingerprint_);
}

void machine_activity::on_success(uint64_t fingerprint) {
  success_slot(fingerprint) = fingerprint;
  if (record_.interrupted.load(relaxed) == fingerprint) record_.interrupted = 0;
  if (!suspects_.empty() && suspects_.acquit(fingerprint, now_())) refute(fingerprint);
}

void machine_activity::refute(uint64_t fingerprint) const {
  if (refute_) refute_({.fingerprint = fingerprint, .has_succeeded = true});
}

core::suspect machine_activity::running_request() const {
  auto running = suspect_of(fingerprint_.load(relaxed));
  running.request = id_.load(relaxed);
  running.type = recorder_.access().activity.type.load(relaxed);
  return running;
}

std::string machine_activity::look_up_hold(uint32_t type) {
  const auto victim = holds_->victim_of(type, now_());
  if (!victim) return "";
  is_held_ = true;
  return absl::StrCat("the handler of ", name_of(type), " has hung or crashed node ", victim.value,
                      ", and is held back until that node runs again");
}

std::string machine_activity::request::refusal() const {
  if (is_doubted()) return std::string(doubt);
  return absl::StrCat("this request has hung or crashed node ", verdict_.harmed.value,
                      ", and is not run again");
}

void machine_activity::request::prolong_refusal() const {
  if (verdict_.what == action::refuse)
    of_->hear({verdict_.harmed, fingerprint_, {}, core::suspect::state::harmful});
}

void machine_activity::on_key(std::string_view key) {
  auto* a = current();
  if (a == nullptr) return;
  key = key.substr(0, a->record_.key.size());
  for (size_t i = 0; i < key.size(); ++i) a->record_.key[i].store(key[i], relaxed);
  a->record_.key_size.store(key.size(), relaxed);
}

void machine_activity::log_exception(const std::string& what) {
  constexpr size_t max_shown = 500;
  auto* a = current();
  if (a == nullptr || a->now_() < a->next_exception_) return;
  a->next_exception_ = a->now_() + std::chrono::seconds(1);
  TROUPE_EVENT(warn) << "a handler has thrown in " << a->text() << ": "
                     << absl::CHexEscape(what.substr(0, max_shown));
}

// Without `has_failed`, the process was killed, or another thread has crashed.
machine_activity::interrupted_work machine_activity::take_interrupted(node_id self) {
  using state = core::suspect::state;
  interrupted_work found;
  const bool has_failed = record_.has_failed.exchange(false);
  auto request = suspect_of(record_.fingerprint.exchange(0));
  found.holds = recall_harmful(has_failed);
  if (record_.work == machine_work::none || record_.work > machine_work::visit) return found;
  if (has_failed)
    TROUPE_EVENT(error) << "in the last run, the state machine failed in " << text();
  else
    TROUPE_EVENT(warn) << "the last run ended during " << text() << ", which need not be the cause";
  if (record_.work.exchange(machine_work::none) == machine_work::entries)
    found.entries = {record_.first, record_.last};
  if (request.fingerprint == 0 || (request.has_succeeded && !has_failed)) return found;
  const bool is_repeated = record_.interrupted.exchange(request.fingerprint) == request.fingerprint;
  request.at = self;
  request.is = has_failed    ? state::harmful
               : is_repeated ? state::interrupted_twice
                             : state::interrupted;
  request.type = record_.type;
  request.has_crashed = has_failed;
  found.request = request;
  return found;
}

void machine_activity::hear(const core::suspect& s) {
  suspects_.hear(s, now_());
  if (s.has_succeeded && record_.interrupted == s.fingerprint) record_.interrupted = 0;
  // A node reports a kill when it starts again, and by then this one may have done the work.
  if (success_slot(s.fingerprint) == s.fingerprint && suspects_.acquit(s.fingerprint, now_()))
    refute(s.fingerprint);
  const bool has_hold = s.has_crashed && s.type != 0;
  if (s.is == core::suspect::state::returned) {
    const kept_request ended(has_hold ? mark_of_hold(s.type) : s.fingerprint, s.at);
    std::ranges::replace(recorder_.access().harmful.newest, ended, kept_request());
  } else if (s.is == core::suspect::state::harmful) {
    remember_harmful(s.fingerprint, s.at);
    if (has_hold) remember_harmful(mark_of_hold(s.type), s.at);
  }
}

// A request expires, and a hold lasts until it is ended.
void machine_activity::remember_harmful(uint64_t fingerprint, node_id at) {
  using std::chrono::system_clock;
  auto& [until, newest] = recorder_.access().harmful;
  const kept_request added(fingerprint, at);
  const auto is_request = [](const auto& kept) { return !is_hold(kept.first); };
  if (system_clock::now() > until) std::ranges::replace_if(newest, is_request, kept_request());
  until =
      std::chrono::floor<std::chrono::seconds>(system_clock::now() + core::suspect_table::lifetime);
  if (std::ranges::count(newest, added) != 0) return;
  // It takes the first free place, or else that of the oldest.
  const auto place = std::find(newest.begin(), newest.end() - 1, kept_request());
  std::shift_right(newest.begin(), place + 1, 1);
  newest.front() = added;
}

// Returns the holds. A node that crashes again and again also keeps the requests, however long its
// restarts take.
std::vector<core::suspect> machine_activity::recall_harmful(bool has_failed) {
  constexpr auto harmful = core::suspect::state::harmful;
  const auto before = std::exchange(recorder_.access().harmful, {});
  const bool keeps_requests = has_failed || std::chrono::system_clock::now() <= before.until;
  std::vector<core::suspect> holds;
  for (const auto& [kept, node] : std::views::reverse(before.newest)) {
    if (is_hold(kept)) {
      remember_harmful(kept, node);
      const auto type = static_cast<uint32_t>(kept >> 1);
      holds.push_back({.at = node, .is = harmful, .type = type, .has_crashed = true});
    } else if (kept != 0 && keeps_requests) {
      hear({node, kept, {}, harmful});
    }
  }
  return holds;
}

void machine_activity::forget_suspects() {
  suspects_ = {};
  if (holds_) holds_->clear();
  recorder_.access().harmful = {};
}

std::string machine_activity::name_of(uint32_t type) const {
  const auto name = format_ ? format_->name_of_type(type) : "";
  return name.empty() ? absl::StrCat("type ", absl::Hex(type, absl::kZeroPad8)) : name;
}

std::string machine_activity::collected_types() const {
  return absl::StrJoin(types_.value_or(std::set<uint32_t>()), ", ",
                       [this](std::string* out, uint32_t type) { *out += name_of(type); });
}

bool machine_activity::applies() const {
  const machine_work work = recorder_.access().activity.work;
  return work == machine_work::before_entry || work == machine_work::entries;
}

std::string machine_activity::text() const {
  const auto& r = recorder_.access().activity;
  const machine_work work = r.work;
  const auto* kind = work == machine_work::before_entry ? "a timer or migration before "
                     : work == machine_work::read       ? "a read after "
                     : work == machine_work::visit      ? "an evaluation after "
                                                        : "";
  auto said = kind + core::entry_range{r.first, r.last}.text();
  if (r.type == 0) return said;
  const std::string key(r.key.begin(), r.key.begin() + std::min<size_t>(r.key_size, r.key.size()));
  return absl::StrCat(said, " (", name_of(r.type), key.empty() ? "" : ", " + key_text(key), ")");
}

}  // namespace troupe
