// For a machine whose commands have types: what the nodes need in order to keep a command out of
// the log that a member could not read. Replicated actors have one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "../proto/cluster_version.h"
#include "../proto/frames.h"
#include "../proto/ids.h"
#include "../proto/machine_entries.h"

namespace troupe {

class machine;

// A machine with a format throws this when its program cannot run on the cluster's data. Its node
// halts, stays for a moment so that the leader learns of the program, and then exits.
class unfit_program : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// A machine throws this when its own disk has failed. Its node exits with `storage_failed`, blames
// no entry or request, and answers none that was under way, so that another node gets it.
class machine_storage_failure : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Any thread may call it.
class command_format {
 public:
  // The members besides the leader.
  struct readers {
    std::map<node_id, std::string>
        descriptions;              // of those that have answered and run this program
    bool has_all = false;          // all have answered, or the cluster is new
    machine_version version = {};  // at the end of the log
    uint64_t founding = 0;         // the cluster's founding id; 0: it has none yet
    // The last decision in the log: the answer to decision_query(), or what `decide` got since.
    std::string decision = {};
    // The filter may call it. The leader logs this command before those that are being filtered.
    std::function<void(std::string command)> decide = {};
    // Which of Troupe's formats may be logged.
    cluster_version cluster = cluster_version::oldest_peer;
    // All have answered, and versions may rise: none needs an order, or an operator has given one.
    bool may_switch = false;
  };
  // Returns what to log in place of the commands, one for each; nothing if they stay as they are.
  using filter = std::function<std::optional<frames>(frames_view commands)>;

  virtual ~command_format() = default;

  // Not empty, and equal at nodes with equal types.
  virtual const std::string& description() const = 0;
  // Whether a node with that description has no command in common with this one.
  virtual bool is_other_program(std::string_view description) const = 0;
  // Why this program could not read what such a node writes; empty: it could.
  virtual std::string why_unreadable(std::string_view description) const = 0;
  // The leader passes all proposed commands through it. It must not outlive this object.
  virtual filter filter_for(const readers& members) const = 0;

  // -- for a format whose types are a decision in the log --

  // A new leader asks its machine this before it filters any command. Empty: there are no
  // decisions.
  virtual std::string decision_query() const { return {}; }

  struct member_review {
    std::map<node_id, std::string> refused;  // why these members cannot read what was decided
    std::string conflict;                    // why the others may come to different states
    // Nothing is decided yet, and the refused members only contradict the leader's program.
    bool is_undecided = false;
  };
  virtual member_review review_members(const readers& /*members*/) const { return {}; }

  // Asks a running cluster what a program needs in order to run on its data. Empty: nothing.
  virtual std::string requirements_query() const { return {}; }
  struct program_fitness {
    std::string obstacle;  // empty: this program meets the requirements
    // The program cannot replay the log up to here, so each member needs a snapshot that far.
    log_index snapshot_needed;
  };
  // Returns nothing if the answer has no requirements, as from a program without a format.
  virtual std::optional<program_fitness> assess_requirements(std::string_view /*answer*/) const {
    return std::nullopt;
  }

  // The program that this one is to replace.
  struct predecessor {
    std::string_view description;
    bool is_running = false;         // false: it has made a backup
    bool keeps_its_version = false;  // the cluster will not switch to a new machine version
  };
  struct release_review {
    std::vector<std::string> refusals, warnings;
  };
  // For a program that can read the data: what else its author must know.
  virtual release_review review_release(const predecessor& /*before*/) const { return {}; }
  // The same about what is under way in a machine that has loaded the cluster's data.
  virtual release_review review_state(machine& /*loaded*/) const { return {}; }

  // -- for a format whose log has the outcomes of commands --

  // The leader then uses no filter, and has wrapper_hooks::evaluate_outcomes replace every command.
  // It also evaluates when the machine is due, and when `readers` changes.
  virtual bool logs_outcomes() const { return false; }

  // For the log. Empty if the program lacks the type.
  virtual std::string name_of_type(uint32_t /*id*/) const { return {}; }
  // A query whose result is this error. Empty: there is none, so the whole read fails.
  virtual std::string refused_query(const std::string& /*why*/) const { return {}; }
  // Why some requests would fail while this program runs beside one with that description.
  virtual std::string why_unfit_beside(std::string_view /*description*/) const { return {}; }

  // Its name if only operators and members may send this command or query; otherwise empty.
  virtual std::string_view privileged_command(std::string_view /*command*/) const { return {}; }
};

// An extension of a node's handle (raft::extension).
struct format_of_node {
  std::shared_ptr<const command_format> format;  // may be null
};

}  // namespace troupe
