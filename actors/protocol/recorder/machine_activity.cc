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

machine_activity::machine_activity(recorder in, std::shared_ptr<const command_format> format,
                                   std::function<instant()> now)
    : recorder_(std::move(in)), format_(std::move(format)), now_(std::move(now)) {}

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
  const auto fingerprint = mix_hash(type, XXH3_64bits(bytes.data(), bytes.size())) | 1;
  if (!of_->suspects_.empty()) verdict_ = of_->suspects_.judge(fingerprint, id, of_->now_());
  if (verdict_.what != action::run) return;
  of_->record_.fingerprint.store(fingerprint, relaxed);
  of_->count_step();
  of_->id_.store(id, relaxed);
  of_->fingerprint_.store(fingerprint, relaxed);
}

machine_activity::request::~request() {
  if (of_ == nullptr || verdict_.what != action::run) return;
  const auto fingerprint = of_->fingerprint_.load(relaxed);
  of_->fingerprint_.store(0, relaxed);
  auto& record = of_->record_;
  if (record.has_failed.load(relaxed)) return;
  of_->end_handler();
  record.fingerprint.store(0, relaxed);
  if (record.interrupted.load(relaxed) == fingerprint) record.interrupted = 0;
  if (!of_->suspects_.empty()) of_->suspects_.acquit(fingerprint);
}

std::string machine_activity::request::refusal() const {
  return absl::StrCat("this request has hung or crashed node ", verdict_.harmed.value,
                      ", and is not run again");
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
  const auto fingerprint = record_.fingerprint.exchange(0);
  recall_harmful(has_failed);
  if (record_.work == machine_work::none || record_.work > machine_work::visit) return found;
  if (has_failed)
    TROUPE_EVENT(error) << "in the last run, the state machine failed in " << text();
  else
    TROUPE_EVENT(warn) << "the last run ended during " << text() << ", which need not be the cause";
  if (record_.work.exchange(machine_work::none) == machine_work::entries)
    found.entries = {record_.first, record_.last};
  if (fingerprint == 0) return found;
  const bool is_repeated = record_.interrupted.exchange(fingerprint) == fingerprint;
  found.request = {
      self, fingerprint, {}, has_failed || is_repeated ? state::harmful : state::interrupted};
  return found;
}

void machine_activity::hear(const core::suspect& s) {
  using std::chrono::system_clock;
  suspects_.hear(s, now_());
  auto& [until, newest] = recorder_.access().harmful;
  const std::pair request(s.fingerprint, s.at);
  if (s.is == core::suspect::state::returned)
    std::ranges::replace(newest, request, decltype(request)());
  if (s.is != core::suspect::state::harmful) return;
  if (system_clock::now() > until) newest = {};
  until =
      std::chrono::floor<std::chrono::seconds>(system_clock::now() + core::suspect_table::lifetime);
  if (std::ranges::count(newest, request) != 0) return;
  std::shift_right(newest.begin(), newest.end(), 1);
  newest.front() = request;
}

// A node that crashes again and again keeps them, however long its restarts take.
void machine_activity::recall_harmful(bool has_failed) {
  const auto before = std::exchange(recorder_.access().harmful, {});
  if (!has_failed && std::chrono::system_clock::now() > before.until) return;
  for (const auto& [fingerprint, node] : std::views::reverse(before.newest))
    if (fingerprint != 0) hear({node, fingerprint, {}, core::suspect::state::harmful});
}

void machine_activity::forget_suspects() {
  suspects_ = {};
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
