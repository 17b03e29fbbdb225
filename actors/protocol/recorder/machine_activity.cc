#include "actors/protocol/recorder/machine_activity.h"

#include <algorithm>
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

// The record has the running request as one number, which a crash cannot tear: its fingerprint,
// without the fingerprint_bit if equal work has succeeded here.
uint64_t mark_of_running(uint64_t fingerprint, bool has_succeeded) {
  return has_succeeded ? fingerprint & ~fingerprint_bit : fingerprint;
}

core::suspect suspect_of(uint64_t mark) {
  if (mark == 0) return {};
  return {.fingerprint = mark | fingerprint_bit, .has_succeeded = (mark & fingerprint_bit) == 0};
}

}  // namespace

machine_activity::machine_activity(recorder in, std::shared_ptr<const command_format> format,
                                   std::function<instant()> now)
    : recorder_(std::move(in)), format_(std::move(format)), now_(std::move(now)) {}

void machine_activity::connect(std::shared_ptr<handler_holds> holds,
                               std::function<void(core::suspect)> refute) {
  holds_ = std::move(holds);
  screen_.connect(std::move(refute));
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

// -- requests -------------------------------------------------------------------------------------

machine_activity::request::request(std::string_view bytes, uint32_t type, request_id id) {
  if (of_ == nullptr) return;
  fingerprint_ = mix_hash(type, XXH3_64bits(bytes.data(), bytes.size())) | fingerprint_bit;
  verdict_ = of_->screen_.judge(fingerprint_, id);
  if (verdict_.what == action::run) of_->begin_request(fingerprint_, id);
}

machine_activity::request::~request() {
  if (of_ != nullptr && verdict_.what == action::run) of_->end_request(fingerprint_);
}

// A write to the record may wait for the disk. The monitor must not blame the request for that, so
// it reads a copy of the mark, which is set later and cleared earlier.
void machine_activity::begin_request(uint64_t fingerprint, request_id id) {
  const auto mark = mark_of_running(fingerprint, screen_.has_succeeded(fingerprint));
  record_.fingerprint.store(mark, relaxed);
  count_step();
  id_.store(id, relaxed);
  running_.store(mark, relaxed);
}

void machine_activity::end_request(uint64_t fingerprint) {
  running_.store(0, relaxed);
  if (record_.has_failed.load(relaxed)) return;
  end_handler();
  record_.fingerprint.store(0, relaxed);
  if (std::exchange(is_held_, false)) return;
  if (record_.interrupted.load(relaxed) == fingerprint) record_.interrupted = 0;
  screen_.on_success(fingerprint);
}

machine_activity::disk_wait::disk_wait() {
  if (of_ == nullptr) return;
  mark_ = of_->running_.load(relaxed);
  of_->running_.store(0, relaxed);
  of_->record_.fingerprint.store(0, relaxed);
}

machine_activity::disk_wait::~disk_wait() {
  if (of_ == nullptr) return;
  of_->record_.fingerprint.store(mark_, relaxed);
  of_->count_step();
  of_->running_.store(mark_, relaxed);
}

core::suspect machine_activity::running_request() const {
  auto running = suspect_of(running_.load(relaxed));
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

// -- suspects -------------------------------------------------------------------------------------

// Without `has_failed`, the process was killed, or another thread has crashed.
machine_activity::interrupted_work machine_activity::take_interrupted(node_id self) {
  const bool has_failed = record_.has_failed.exchange(false);
  const auto running = suspect_of(record_.fingerprint.exchange(0));
  auto harms = harms_.recall(has_failed);
  for (const auto& harmful : harms.requests) screen_.hear(harmful);
  interrupted_work found{.holds = std::move(harms.holds)};
  if (record_.work == machine_work::none || record_.work > machine_work::visit) return found;
  log_interruption(has_failed);
  if (record_.work == machine_work::entries) found.entries = {record_.first, record_.last};
  record_.work = machine_work::none;
  if (running.fingerprint != 0 && (has_failed || !running.has_succeeded))
    found.request = blame(running, self, has_failed);
  return found;
}

void machine_activity::log_interruption(bool has_failed) const {
  if (has_failed)
    TROUPE_EVENT(error) << "in the last run, the state machine failed in " << text();
  else
    TROUPE_EVENT(warn) << "the last run ended during " << text() << ", which need not be the cause";
}

// The record keeps the request, so that the next start knows whether it was interrupted again.
core::suspect machine_activity::blame(core::suspect request, node_id self, bool has_failed) {
  using state = core::suspect::state;
  const auto previous = record_.interrupted.exchange(request.fingerprint);
  request.is = previous == request.fingerprint ? state::interrupted_twice : state::interrupted;
  if (has_failed) request.is = state::harmful;
  request.at = self;
  request.type = record_.type;
  request.has_crashed = has_failed;
  return request;
}

void machine_activity::hear(const core::suspect& s) {
  if (s.has_succeeded && record_.interrupted == s.fingerprint) record_.interrupted = 0;
  screen_.hear(s);
  harms_.note(s);
}

void machine_activity::forget_suspects() {
  screen_.forget_suspects();
  if (holds_) holds_->clear();
  harms_.clear();
}

// -- for people -----------------------------------------------------------------------------------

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
