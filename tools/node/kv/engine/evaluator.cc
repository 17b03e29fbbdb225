#include "tools/node/kv/engine/evaluator.h"

#include <algorithm>
#include <utility>

#include "tools/node/kv/engine/databases.h"
#include "tools/node/kv/engine/guards.h"

namespace troupe::kv {
namespace {

// No script begins later than this in its evaluation or pipeline. It is sent again.
constexpr std::chrono::milliseconds evaluation_time(3000), pipeline_time(20);
// Nor does one begin after so many bytes of effects, so that all fit into a batch of the log.
constexpr size_t enough_effects = 16 << 20;

constexpr refusal transaction_too_large{
    errc::invalid,
    "ERR the transaction with its scripts takes too much time or memory; nothing happened"};

}  // namespace

evaluator::evaluator(const services& with, const engine_state& state, const context& now,
                     log_time time)
    : with_(with),
      state_(state),
      all_(*now.data),
      context_{.data = &one_,
               .version = now.version,
               .index = now.index,
               .clock = now.clock,
               .time_offset = now.time_offset,
               .subscribed = now.subscribed} {
  all_.begin(UINT64_MAX, UINT64_MAX);
  all_.set_time(time);
  all_.use_merged_scans();
  one_.use_merged_scans();
}

void evaluator::add(std::string_view bytes, frames& replacements) {
  entry e;
  if (!parse(bytes, e).empty()) return replacements.add(bytes);
  if (e.what == op::pipeline) return replacements.add(replace_in_pipeline(e));
  if (e.what == op::transact) return replacements.add(replace_in_transaction(e));
  if (!is_script(e.what)) {
    writes_.push_back(e);
    return replacements.add(bytes);
  }
  if (!can_run()) return replacements.add(effects_with({}, postponed));
  const auto script = run(e);
  keeps_last_ = !script.aborted();
  replacements.add(script.effects());
}

std::string evaluator::answer(const entry& script) { return run(script).reply(); }

// The entry ends where the replicas will stop.
std::string evaluator::replace_in_pipeline(entry whole) {
  const auto began = clock::now();
  auto room = static_cast<size_t>(arguments(whole.args).take_number());
  std::string args;
  append_argument(whole.args.take(), args);
  for (bool first = true; !whole.args.done() && (first || room >= max_old_value_bytes);
       first = false) {
    const auto bytes = whole.args.take();
    entry part;
    const bool valid = parse(bytes, part).empty();
    if (!valid || !is_script(part.what)) {
      if (valid) writes_.push_back(part);
      append_argument(bytes, args);
      continue;
    }
    if (!can_run() || (!first && clock::now() > began + pipeline_time)) {
      append_argument(effects_with({}, postponed), args);
      break;
    }
    const auto script = run(part);
    append_argument(script.effects(), args);
    if (script.reply().size() > room) break;
    room -= script.reply().size();
    keeps_last_ = !script.aborted();
  }
  whole.args = arguments(args);
  return encode(whole);
}

// No limit applies a part of a transaction, so one that ends a script ends all of it.
std::string evaluator::replace_in_transaction(entry whole) {
  const auto began = clock::now();
  const auto guards = whole.args.take();
  // In a session, it may have been applied before.
  const auto refuse = [&](std::string_view reply) {
    stopped_ = true;
    auto refusal = effects_with(reply);
    if (whole.sequence != 0) put_in_session(whole.session, whole.sequence, refusal);
    return refusal;
  };
  const bool runs = can_run() && hold(all_, state_.watched, guards);
  std::string args;
  append_argument(guards, args);
  while (!whole.args.done()) {
    const auto bytes = whole.args.take();
    entry part;
    const bool valid = parse(bytes, part).empty();
    if (!valid || !is_script(part.what)) {
      if (valid && runs) writes_.push_back(part);
      append_argument(bytes, args);
    } else if (!runs) {
      append_argument(effects_with({}, postponed), args);
    } else if (clock::now() > began + time_limit() || args.size() > enough_effects ||
               is_over_budget()) {
      return refuse(transaction_too_large.reply());
    } else {
      for (const auto& write : std::exchange(writes_, {})) forecast(write);
      const auto script = run(part);
      if (script.aborted()) return refuse(script.reply());
      one_.commit();
      append_argument(script.effects(), args);
    }
  }
  whole.args = arguments(args);
  return encode(whole);
}

// Brings the buffer up to date, unless the evaluation has used up its time or memory.
bool evaluator::can_run() {
  if (std::exchange(keeps_last_, false)) one_.commit();
  const auto has_room = [this] {
    stopped_ |= clock::now() > began_ + evaluation_time || bytes_ > enough_effects ||
                all_.costs().held() > enough_effects / 2;
    return !stopped_;
  };
  for (const auto& write : std::exchange(writes_, {}))
    if (has_room()) forecast(write);
  return has_room();
}

bool evaluator::is_over_budget() {
  return all_.costs().held() > state_.limits.effective().command_budget + enough_effects ||
         clock::now() > began_ + 2 * evaluation_time + time_limit();
}

std::chrono::milliseconds evaluator::time_limit() const {
  return with_.scripts ? with_.scripts->time_limit() : evaluation_time;
}

void evaluator::begin_command() {
  const uint64_t budget = state_.limits.effective().command_budget;
  one_.discard();
  one_.begin(work_per_byte * budget, budget);
}

script_run evaluator::run(const entry& script) {
  begin_command();
  const uint64_t seed = rng(context_.index.value ^ all_.time().value << 20).below(UINT64_MAX);
  script_run done(with_, context_, one_, script, seed + (scripts_++ << 32));
  // Then replicas check the forecast itself.
  if (done.saw_all_keys()) {
    const databases directory(all_);
    for (const auto key : all_.changed_keys())
      if (const auto db = directory.owner_of(key))
        done.expect(*db, without_prefix(key), all_.find(key).has_value());
  }
  bytes_ += done.size();
  return done;
}

void evaluator::forecast(const entry& e) {
  const invocation i = is_write(e.what) && !is_over_budget() ? decoder_.decode(e) : invocation();
  if (i.what == nullptr || i.what->run.in_machine == nullptr) return;
  if (i.what->is.since > context_.version.value) return;
  context c = context_;
  c.db = e.db;
  c.time_offset = e.time_offset;
  if (e.what == op::wait) {
    c.waiting = &state_.waiting;
    c.client = static_cast<uint64_t>(arguments(e.args).take_number());
  }
  reply_builder reply;
  begin_command();
  try {
    execute(c, i, reply);
  } catch (const budget_exceeded&) {
    return;
  }
  one_.commit();
}

}  // namespace troupe::kv
