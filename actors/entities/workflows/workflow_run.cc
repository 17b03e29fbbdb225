#include "actors/entities/workflows/workflow_run.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/entities/replica/shard_draft.h"
#include "actors/entities/workflows/function_pass.h"
#include "actors/entities/workflows/result_retention.h"
#include "actors/entities/workflows/run_entries.h"
#include "actors/entities/workflows/run_inbox.h"
#include "actors/entities/workflows/run_limits.h"
#include "actors/entities/workflows/run_waiters.h"
#include "actors/protocol/messages/errors.h"
#include "actors/protocol/messages/http_error.h"
#include "actors/types/value_hash.h"

namespace troupe::entity_detail {
namespace {

using item_kind = journal_item::kind;
constexpr char abandoned_run[] = "the run was abandoned";

caf::error error_with_status(int status, const std::string& text) {
  return http_error(status, text);  // NOLINT(cppcoreguidelines-slicing): it is returned, not thrown
}

caf::error no_such_run() { return error_with_status(404, "there is no such run"); }

// Only a member with an older program may be unable to read a value.
caf::expected<std::string> value_of_run(const run_store& store, item_kind which,
                                        const codec::description& type) {
  auto found = store.get(which, type.schema);
  if (!found.ok()) return rollout_error(absl::StrCat("the run has ", found.status().message()));
  if (!*found) return make_error(raft_errc::invalid, "a row of the run is missing");
  return **std::move(found);
}

// What the leader keeps of a long run between its events, so that an event costs no replay.
struct live_run final : entity_cache::value {
  static constexpr size_t min_steps = 64;

  explicit live_run(entity_write& write) : steps(write) {}
  size_t bytes() const { return steps.size() * 2 * sizeof(journal_step); }

  run_steps steps;
  std::optional<function_pass> pass;  // while it is parked
};

std::unique_ptr<live_run> load_run(entity_write& write) {
  auto* cache = write.shard().cache();
  auto kept = cache != nullptr ? cache->take(write.self(), write.state()) : nullptr;
  if (!kept) return std::make_unique<live_run>(write);
  std::unique_ptr<live_run> run(&dynamic_cast<live_run&>(*kept.release()));
  run->steps.attach(write);
  return run;
}

class run_event {
 public:
  run_event(entity_write& write, const workflow_type& type)
      : write_(write), type_(type), live_(load_run(write)) {
    write_.set_accepted_work(journal_.phase != run_phase::none);
  }

  // An event that fails has not changed a run that is open.
  caf::expected<void> finish(caf::error why) && {
    if (journal_.phase == run_phase::none) return why ? why : caf::expected<void>();
    auto state = why ? write_.state().value() : store_.save();
    if (!why) write_.finish(state);
    if (const auto bytes = live_->bytes(); is_worth_keeping())
      write_.shard().cache()->keep(write_.self(), std::move(state), std::move(live_), bytes,
                                   write_.now());
    return why ? why : caf::expected<void>();
  }

  // -- callers --

  // A start among the requests of an old log was refused, since the replicas would have differed.
  // `message` may be null.
  caf::error on_start(std::string_view input, const message_to_run* message) {
    write_.set_accepted_work(false);
    if (auto why = write_.check_task()) return why;
    if (const auto why = run_limits::check("the input has", input.size()); !why.empty())
      return error_with_status(413, why);
    if (journal_.phase != run_phase::none) {
      if (auto why = check_is_own(input)) return why;
      return message != nullptr ? on_message(*message) : join();
    }
    if (auto why = message != nullptr ? check_room_for(*message) : caf::error()) return why;
    store_.set(item_kind::input, type_.input.schema, std::string(input));
    if (is_from_run() && message == nullptr) {
      waiters_.add(sender());
      if (has_newer_fields()) journal_.starter = hash_of_sender();
    }
    journal_.version = write_.type_version();
    journal_.last_event = 1;
    journal_.started_ms = calendar_ms();
    if (message != nullptr) add_to_inbox(*message);
    advance();
    return {};
  }

  // A run that cancels another one only needs it to have ended.
  caf::error on_cancel(const cancel_workflow& m) {
    if (journal_.phase == run_phase::cancelled || (!journal_.is_under_way() && is_from_run()))
      return {};
    if (auto why = check_is_under_way()) return why;
    if (m.abandon && journal_.phase != run_phase::stopped)
      return error_with_status(409, "a run that is not stopped is abandoned only by `ctl abandon`");
    if (m.abandon)
      abandon();
    else
      cancel();
    return {};
  }

  // A message that no step takes at once is new work.
  caf::error on_message(const message_to_run& message) {
    if (auto why = check_is_under_way()) return why;
    if (auto why = check_room_for(message)) return why;
    const auto before = inbox_.cost_of_all(message.type);
    add_to_inbox(message);
    advance();
    write_.set_accepted_work(inbox_.cost_of_all(message.type) <= before);
    return {};
  }

  caf::error on_retry() {
    if (auto why = check_may_retry()) return why;
    write_.set_accepted_work(false);
    retry();
    return {};
  }

  caf::error on_erase() {
    if (journal_.phase == run_phase::none) return no_such_run();
    if (journal_.is_under_way()) return error_with_status(409, "the run is open: cancel it first");
    if (is_winding_up())
      return make_error(raft_errc::busy, "the run is still telling other runs of its end");
    write_.erase();
    return {};
  }

  // -- steps --

  // The response of a child only says that it has started.
  caf::error on_answer(const step_answer& answer) {
    if (!takes_answers()) return {};
    steps_.load();
    const auto step = steps_.find_open(answer.effect);
    if (!step || (steps_.at(*step).what == journal_step::kind::child && answer.value)) return {};
    take_answer(*step, answer);
    if (journal_.is_under_way()) advance();
    return {};
  }

  // A step that starts the same key with another input gets an error as its response instead.
  caf::error on_child_ended(const run_ended& m) {
    if (!takes_answers()) return {};
    steps_.load();
    const auto open = steps_.open_steps_of_child(sender());
    if (open.empty()) return {};
    const auto hash = m.request_hash != 0 ? m.request_hash : steps_.at(open.front()).request_hash;
    const step_answer answer{
        0,       &m.schema, m.error.empty() ? std::optional(m.result) : std::nullopt,
        m.error, false,     m.http_status};
    for (const auto step : open)
      if (steps_.at(step).request_hash == hash) take_answer(step, answer);
    if (journal_.is_under_way()) advance();
    return {};
  }

  // The last run that waits for this one cancels it. Only its starter then waits for its end, so
  // that runs which have joined each other end too.
  caf::error on_withdrawal() {
    if (!journal_.is_under_way() || !waiters_.contains(sender())) return {};
    const bool is_last = waiters_.size() == 1;
    if (!is_last || (journal_.starter != 0 && journal_.starter != hash_of_sender())) {
      waiters_.remove(sender());
      send_to_run(write_, sender(), news_with_error(workflow_cancelled::what()));
    }
    if (is_last) cancel();
    return {};
  }

  // A run that the sender has only joined is not the sender's to repeat. An abandoned one has not
  // undone its steps.
  caf::error on_retry_of_starter(bool renews) {
    if (journal_.starter != hash_of_sender() || journal_.is_under_way() ||
        journal_.error == abandoned_run || is_winding_up())
      return {};
    if (renews || journal_.cancelled != 0) {
      if (renews || journal_.phase != run_phase::finished) erase_with_children();
    } else if (!check_may_retry()) {
      waiters_.add(sender());
      retry();
    }
    return {};
  }

  caf::error on_detachment() {
    if (journal_.is_under_way()) waiters_.add(write_.self());
    return {};
  }

  caf::error on_timer(const workflow_timer& m) {
    using purpose = workflow_timer::purpose;
    if (m.what == purpose::abandon) {
      if (auto why = check_is_under_way()) return why;
      abandon();
    } else if (m.what == purpose::erase) {
      erase_unless_retained(m);
    } else if (!journal_.is_under_way()) {
      if (m.what == purpose::resume && journal_.phase != run_phase::none) wind_up();
    } else if (steps_.load(); m.what == purpose::undo_alarm) {
      if (auto why = steps_.failure_of_undo(); !why.empty())
        return make_error(raft_errc::invalid, std::move(why));
    } else if (m.what == purpose::attempt_failed) {
      steps_.on_failed_attempt(m.id);
    } else if (m.what == purpose::retry_undo) {
      if (steps_.end_pause_of_undo()) advance();
    } else if (m.what == purpose::timer_dropped) {
      if (steps_.give_up_undo(m.id)) advance();
    } else {
      if (const auto step = m.what == purpose::step ? steps_.find_open(m.id) : std::nullopt)
        steps_.on_timer(*step);
      advance();
      if (m.what == purpose::resume && journal_.phase == run_phase::stopped)
        return make_error(raft_errc::precondition_failed, journal_.error);
    }
    return {};
  }

 private:
  const entity_id& sender() const { return write_.message().from; }
  uint64_t hash_of_sender() const { return hash_of_request(sender(), 0, 0); }
  bool is_from_run() const { return write_.program().is_workflow(sender().type); }
  caf::error check_is_under_way() const {
    if (journal_.phase == run_phase::none) return no_such_run();
    return journal_.is_under_way() ? caf::error() : error_with_status(409, "the run has ended");
  }
  bool is_winding_up() const {
    return write_.shard().has_timer(write_.self(), journal_.resume_timer);
  }
  // Before cluster version 7, a write that sets a newer field would wait for the end of the
  // upgrade.
  bool has_newer_fields() const { return write_.shard().store().has_large_runs(); }
  uint64_t calendar_ms() const {
    return has_newer_fields() ? std::max<int64_t>(write_.calendar_time().count(), 1) : 0;
  }
  bool is_worth_keeping() const {
    return journal_.phase == run_phase::open && steps_.size() >= live_run::min_steps &&
           write_.shard().cache() != nullptr;
  }
  uint64_t hash_of_input(std::string_view bytes) const {
    return codec::hash_of_value(type_.input.with_cpp_names, bytes);
  }

  caf::error check_is_own(std::string_view input) const {
    const auto own = value_of_run(store_, item_kind::input, type_.input);
    if (!own) return own.error();
    if (hash_of_input(*own) == hash_of_input(input)) return {};
    return error_with_status(409, "this key has a run with another input");
  }

  caf::error check_room_for(const message_to_run& m) const {
    if (const auto why = run_limits::check("the message has", m.bytes.size()); !why.empty())
      return error_with_status(413, why);
    const auto why = run_limits::check(
        "the messages of this type that wait for the run would count",
        inbox_.cost_of_all(m.type) + run_inbox::cost_of(m.bytes.size()), run_limits::inbox_bytes);
    return why.empty() ? caf::error() : error_with_status(429, why);
  }
  void add_to_inbox(const message_to_run& m) {
    inbox_.add({m.type, ++journal_.last_event, journal_.store(m.schema, std::string(m.bytes))});
  }

  // After a retry, the function of a failed run may still wait for a step that it has detached.
  bool takes_answers() const {
    return journal_.is_under_way() || journal_.phase == run_phase::failed;
  }
  void take_answer(size_t step, const step_answer& answer) {
    if (journal_.is_under_way() || steps_.at(step).is_detached) steps_.on_answer(step, answer);
  }

  // The last waiter that withdraws cancels the run. So a run that no other has started gets its own
  // id as a sentinel among its waiters.
  caf::error join() {
    if (!is_from_run() || waiters_.contains(sender())) return {};
    if (!journal_.is_under_way()) {
      send_to_run(write_, sender(), news_of_end());
      return {};
    }
    if (const auto why = run_limits::check("the run would have", waiters_.size() + 1,
                                           run_limits::waiters, "runs that wait for it");
        !why.empty())
      return error_with_status(429, why);
    if (waiters_.size() == 0) waiters_.add(write_.self());
    waiters_.add(sender());
    return {};
  }

  // A task may be retried for ever, so it cannot be awaited as a call is. The function of a stopped
  // run has learnt of no event since its last step, so the cancellation comes before those.
  void cancel() {
    steps_.load();
    if (journal_.cancelled == 0) {
      journal_.cancelled = ++journal_.last_event;
      if (journal_.phase == run_phase::stopped && steps_.size() != 0)
        journal_.cancelled = steps_.at(steps_.size() - 1).begun + 1;
      for (size_t step = 0; step < steps_.size(); ++step)
        if (steps_.at(step).what == journal_step::kind::task && !steps_.at(step).is_undo)
          steps_.cancel(step);
    }
    advance();
  }

  void abandon() {
    live_->pass.reset();
    if (journal_.cancelled == 0) journal_.cancelled = ++journal_.last_event;
    end(run_failure{run_phase::cancelled, abandoned_run, 410});
  }

  // -- a retry --

  caf::error check_may_retry() {
    if (journal_.phase == run_phase::none) return no_such_run();
    if (journal_.phase != run_phase::failed)
      return error_with_status(
          409, absl::StrCat("only a failed run can be retried, and this one is ",
                            run_phase_names.at(std::to_underlying(journal_.phase))));
    if (journal_.cancelled != 0) return error_with_status(409, workflow_cancelled::what());
    if (!has_newer_fields()) return rollout_error("a retry requires cluster version 7");
    steps_.load();
    const auto* obstacle = obstacle_to_retry();
    return obstacle == nullptr ? caf::error() : error_with_status(409, obstacle);
  }

  // In release 0.7.0 a run could end before its steps, and then dropped their answers.
  const char* obstacle_to_retry() const {
    const auto any_step = [this](auto holds) { return std::ranges::any_of(store_.steps(), holds); };
    if (any_step([](const auto& s) { return s.ended == 0 && s.is_owned(); }))
      return "the run has ended before its steps, whose outcomes are unknown";
    if (!any_step(&journal_step::is_undo))
      return journal_.cannot_resume
                 ? "the failed step cannot run again without repeating work that is done"
                 : nullptr;
    if (journal_.started_ms == 0 &&
        any_step([](const auto& s) { return s.what == journal_step::kind::child; }))
      return "the run began before cluster version 7, so it cannot start its children anew";
    return nullptr;
  }

  // The next run of this key would otherwise join them, and get results that are undone.
  void erase_with_children() {
    steps_.load();
    std::set<entity_id> children;
    for (const auto& step : store_.steps())
      if (step.what == journal_step::kind::child && !check_key(step.target.key))
        children.insert(step.target);
    for (const auto& child : children) send_to_run(write_, child, {.renews = true});
    write_.erase();
  }

  // Answers that undo steps have taken back cannot be kept.
  void retry() {
    write_.cancel(std::exchange(journal_.erase_timer, 0));
    const auto forgotten = std::exchange(journal_.forgotten_steps, 0);
    journal_.cannot_resume = false;
    journal_.ended_ms = journal_.http_status = 0;
    ++journal_.last_event;
    if (std::ranges::any_of(store_.steps(), &journal_step::is_undo)) {
      steps_.clear();
      journal_.version = write_.type_version();
      journal_.progress.reset();
      journal_.renews_children = true;
    } else {
      steps_.keep_first(steps_.size() - forgotten);
      journal_.is_retrying = steps_.size() != 0;
    }
    advance();
  }

  // -- the function --

  void advance() {
    auto& pass = live_->pass;
    if (pass && !pass->steps().may_go_on()) return;
    steps_.load();
    steps_.cancel_resume_timer();
    journal_.phase = run_phase::open;
    journal_.error.clear();
    if (pass)
      pass->go_on();
    else
      begin_pass(replay::rules::current);
    if (pass->steps().has_thrown_cancellation() && !pass->steps().difference().empty())
      begin_pass(replay::rules::of_0_7);
    if (pass->is_parked()) return;
    conclude(*pass);
    pass.reset();
  }

  void begin_pass(replay::rules by) {
    const bool wants_thread =
        is_worth_keeping() && write_.shard().cache()->make_room(live_->bytes(), write_.now());
    live_->pass.emplace(steps_, type_, by, wants_thread).go_on();
  }

  void conclude(function_pass& pass) {
    auto& failure = pass.failure();
    if (const auto difference = pass.steps().difference(); !difference.empty()) {
      journal_.phase = run_phase::stopped;
      journal_.error = "the run is stopped, since its function has changed: " + difference;
      if (failure)
        journal_.error += ", after the error: " + failure->text.substr(0, max_error_bytes);
      steps_.resume_after({});
    } else if (auto& input = pass.steps().next_input()) {
      restart(*std::move(input), pass.steps().has_thrown_cancellation());
    } else if (!pass.steps().is_suspended()) {
      if (!failure) store_.set(item_kind::result, type_.result.schema, std::move(pass.result()));
      end(std::move(failure));
    }
  }

  // The next round begins by a timer, so that rounds without a step cannot hold the shard.
  void restart(std::string input, bool has_had_cancellation) {
    store_.set(item_kind::restart_input, type_.input.schema, std::move(input));
    steps_.clear();
    journal_.version = write_.type_version();
    journal_.is_retrying = journal_.renews_children = false;
    if (has_had_cancellation) journal_.cancelled = 0;
    steps_.resume_after({});
  }

  // -- the end --

  void end(std::optional<run_failure> why) {
    steps_.load();
    steps_.cancel_timers();
    journal_.phase = why ? why->phase : run_phase::finished;
    if (journal_.phase != run_phase::failed) inbox_.forget_all();  // a retry gets them
    journal_.ended_ms = calendar_ms();
    journal_.is_retrying = false;
    if (why) {
      journal_.error = why->text.empty() ? "an error" : why->text.substr(0, max_error_bytes);
      journal_.http_status = static_cast<uint16_t>(why->http_status);
    }
    if (why && has_newer_fields()) {
      journal_.forgotten_steps = why->retry.forgotten_steps;
      journal_.cannot_resume = why->retry.is_impossible;
    }
    write_.open_window(type_.retention.ms);
    erase_after(type_.retention.ms);
    wind_up();
  }

  void erase_after(uint64_t ms) {
    const auto timer = keep_result_for(write_, ms);
    if (has_newer_fields()) journal_.erase_timer = timer;
  }

  // Tells the waiters, and cancels what an abandoned run has begun. That may take several handlers.
  void wind_up() {
    steps_.cancel_resume_timer();
    if (journal_.error == abandoned_run) {
      steps_.load();
      for (size_t step = 0; step < steps_.size() && !steps_.has_done_share(); ++step)
        steps_.cancel(step);
    }
    const auto news = waiters_.size() != 0 ? news_of_end() : run_ended();
    while (!steps_.has_done_share()) {
      const auto waiter = waiters_.take();
      if (!waiter) return;
      if (*waiter != write_.self()) send_to_run(write_, *waiter, news);
      steps_.count_work(news.result.size());
    }
    steps_.resume_after({});
  }

  run_ended news_with_error(std::string error) const {
    run_ended news{.error = std::move(error)};
    if (!has_newer_fields()) return news;
    news.http_status = journal_.is_under_way() ? 410 : journal_.http_status;
    if (const auto input = value_of_run(store_, item_kind::input, type_.input))
      news.request_hash = hash_of_start(write_.program(), write_.self(), hash_of_input(*input));
    return news;
  }

  run_ended news_of_end() const {
    auto news = news_with_error(journal_.error);
    if (journal_.phase != run_phase::finished) return news;
    auto result = value_of_run(store_, item_kind::result, type_.result);
    if (!result) write_.rows().refuse(result.error());
    news.schema = type_.result.schema;
    news.result = *std::move(result);
    return news;
  }

  // The run stays until it has told its waiters. A retry cannot cancel a timer from before cluster
  // version 7.
  void erase_unless_retained(const workflow_timer& erase) {
    constexpr uint64_t wind_up_ms = 1000;
    if (journal_.is_under_way() || (journal_.erase_timer != 0 && journal_.erase_timer != erase.id))
      return;
    if (const auto left = retention_left(write_, erase, type_.retention.ms); left != 0)
      erase_after(left);
    else if (is_winding_up())
      erase_after(wind_up_ms);
    else
      write_.erase();
  }

  entity_write& write_;
  const workflow_type& type_;
  std::unique_ptr<live_run> live_;
  run_steps& steps_ = live_->steps;
  run_store& store_ = steps_.store();
  journal& journal_ = store_.head();
  run_inbox inbox_{store_};
  run_waiters waiters_{store_};
};

template <auto on_event>
caf::expected<void> handle_event(entity_write& write, const workflow_type& type,
                                 const auto&... arguments) {
  run_event event(write, type);
  auto why = (event.*on_event)(arguments...);
  return std::move(event).finish(std::move(why));
}

}  // namespace

caf::expected<void> start_run(entity_write& write, const workflow_type& type) {
  return handle_event<&run_event::on_start>(write, type, write.message().wrapped(), nullptr);
}

caf::expected<void> start_run_with(entity_write& write, const workflow_type& type,
                                   std::string_view input, const message_to_run& message) {
  return handle_event<&run_event::on_start>(write, type, input, &message);
}

caf::expected<void> retry_run(entity_write& write, const workflow_type& type) {
  return handle_event<&run_event::on_retry>(write, type);
}

caf::expected<void> erase_run(entity_write& write, const workflow_type& type) {
  return handle_event<&run_event::on_erase>(write, type);
}

caf::expected<void> cancel_run(entity_write& write, const workflow_type& type,
                               const cancel_workflow& m) {
  return handle_event<&run_event::on_cancel>(write, type, m);
}

caf::expected<void> give_message_to_run(entity_write& write, const workflow_type& type,
                                        type_hash message, const std::string& schema) {
  return handle_event<&run_event::on_message>(
      write, type, message_to_run{message, schema, write.message().wrapped()});
}

void give_answer_to_run(entity_write& write, const workflow_type& type, const step_answer& answer) {
  if (!write.is_for_earlier_entity())
    static_cast<void>(handle_event<&run_event::on_answer>(write, type, answer));
}

void tell_run_of_other(entity_write& write, const workflow_type& type, const run_ended& m) {
  if (m.withdraws)
    static_cast<void>(handle_event<&run_event::on_withdrawal>(write, type));
  else if (m.retries || m.renews)
    static_cast<void>(handle_event<&run_event::on_retry_of_starter>(write, type, m.renews));
  else if (m.detaches)
    static_cast<void>(handle_event<&run_event::on_detachment>(write, type));
  else
    static_cast<void>(handle_event<&run_event::on_child_ended>(write, type, m));
}

caf::expected<void> wake_run(entity_write& write, const workflow_type& type,
                             const workflow_timer& m) {
  return handle_event<&run_event::on_timer>(write, type, m);
}

caf::expected<std::string> result_of_run(const entity_write& read, const workflow_type& type) {
  const auto phase = read.state() ? phase_in(*read.state()) : run_phase::none;
  if (phase == run_phase::none) return no_such_run();
  if (phase == run_phase::open || phase == run_phase::stopped) return open_run_error();
  run_store store(read.program().at(read.self().type), *read.state());
  if (phase != run_phase::finished)
    return error_with_status(store.head().http_status, store.head().error);
  store.attach(read.shard(), read.rows());
  return value_of_run(store, item_kind::result, type.result);
}

caf::expected<std::optional<std::string>> progress_of_run(const entity_write& read,
                                                          const codec::description& type) {
  if (!read.state() || phase_in(*read.state()) == run_phase::none) return no_such_run();
  const run_store store(read.program().at(read.self().type), *read.state());
  const auto& progress = store.head().progress;
  if (!progress) return std::optional<std::string>();
  auto own = store.convert(*progress, type.schema, "its progress");
  if (own.ok()) return std::optional(*std::move(own));
  return make_error(raft_errc::invalid, absl::StrCat("the run has ", own.status().message()));
}

}  // namespace troupe::entity_detail
