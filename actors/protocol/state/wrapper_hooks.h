// What the node asks the library's own machines beyond `machine`, such as the deduplicator, which
// wraps another one. They derive from both classes; a program's machine gets the defaults.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/command_format.h"
#include "actors/machine.h"
#include "proto/ids.h"

namespace troupe {

// What a leader logs after its machine has evaluated some commands.
struct evaluated_commands {
  // If not empty, the leader logs only this command, and then has the others evaluated again.
  std::string decision = {};
  // The outcome of the work that was due, such as timers. It precedes the replacements in the log.
  std::string due_work = {};
  frames replacements = {};  // one for each command
};

class wrapper_hooks {
 public:
  virtual ~wrapper_hooks() = default;

  // Takes the place of machine::evaluate, under the same rules, if the machine's format logs
  // outcomes. The decision in `members` is not used: the machine has applied the last one.
  virtual evaluated_commands evaluate_outcomes(machine::moment /*now*/,
                                               const command_format::readers& /*members*/,
                                               frames_view commands) {
    return {.replacements = frames(commands)};
  }
  // Called before machine::set_time, with the leader of that batch, and whether it is a
  // core::outage_entry.
  virtual void set_leader(leader_id /*leader*/, bool /*follows_outage*/) {}
  // The description of the program that has run on this state last. Empty: it is this one, or
  // unknown. The node asks after each batch.
  virtual std::string_view predecessor() const { return {}; }
  // Whether timers, tasks or deliveries wait for `ctl release`. The node asks after each batch.
  virtual bool awaits_release() const { return false; }
  // Whether this query polls for news, and its result has none. It then waits for the next entry.
  virtual bool has_no_news(std::string_view /*question*/, std::string_view /*result*/) const {
    return false;
  }
  // Whether this command, which it has applied, was passed on. Subscribers get only those that
  // were. Neither function may throw.
  virtual bool took_effect(log_index /*at*/, std::string_view /*command*/) const { return true; }
  // For subscribers, earlier entries count as purged.
  virtual log_index effects_known_from() const { return {}; }
  // For a machine that handles other commands than those in the log. The result is called for the
  // applied entries in order, from the first of a batch on, with the command that took effect, if
  // any. It returns what subscribers get for that entry, and nothing before `from`. Null: they
  // get the command itself.
  using effect_reader = std::function<std::vector<std::string>(
      log_index at, std::optional<std::string_view> command)>;
  virtual effect_reader begin_reading_effects(log_index /*from*/) const { return nullptr; }
  // The log has no entries up to here any more, so no subscriber asks for them.
  virtual void forget_effects(log_index /*up_to*/) {}
  // The log up to here must not be replayed again, also not by a node that joins. So the node takes
  // a snapshot unless it has one that far, and purges these entries.
  virtual log_index unreadable_up_to() const { return {}; }
  // What the inner machine has applied, if the wrapper needs the log again for itself.
  virtual std::optional<log_index> applied_inside() const { return std::nullopt; }
};

// The machine's own hooks, or the defaults. The cast is slow, so keep the result.
inline wrapper_hooks& hooks_of(machine& m) {
  static wrapper_hooks defaults;
  auto* own = dynamic_cast<wrapper_hooks*>(&m);
  return own != nullptr ? *own : defaults;
}

// The last entry that the machine, or the one inside it, has on its own disk. The node refuses a
// log that ends before it.
inline log_index stored_by(machine& m) {
  const auto inside = hooks_of(m).applied_inside();
  return inside ? *inside : m.applied();
}

}  // namespace troupe
