// The optional functions of a state machine (machine.h). Override them in your `machine`.
#pragma once

#include <chrono>
#include <memory>
#include <optional>

#include <absl/status/statusor.h>

#include "../proto/frames.h"
#include "../proto/ids.h"
#include "../proto/machine_entries.h"

namespace troupe {

class command_format;
namespace core {
class membership;  // actors/core/membership.h
}

class machine_features {
 public:
  virtual ~machine_features() = default;

  // -- for a machine that wants to know the members -----------------------------------------------

  // The members from the log entry `at` on. Called for each committed membership, in log order
  // between the commands; a joint one is followed by its successor. After `restore`, and after a
  // start with a state on the machine's own disk, it is called with the membership that is in
  // effect there. So one replica may hear of a membership twice, and miss some that another hears
  // of: keep it, and do not count calls. Equal voters may come again with other details.
  virtual void set_membership(const log_id& /*at*/, const core::membership& /*members*/) {}

  // -- for a machine whose rules change after a release -------------------------------------------

  // The versions whose rules it has. The node asks once, at its start. The cluster switches at one
  // log entry, when all members support the new version (node_config::auto_upgrade). A node whose
  // log or snapshot has another version stops applying.
  virtual version_range supported_versions() const { return {}; }
  // The rules before this version only replay old logs. The leader switches to it before it takes a
  // write, without waiting for an order or for members that are down.
  virtual machine_version oldest_served_version() const { return supported_versions().oldest; }
  // Follow the rules of this version from now on; until the first call, those of the oldest. Called
  // before `restore` with the snapshot's version, and at each switch. It must not change the state.
  virtual void set_version(machine_version /*now*/) {}
  // Converts the state at a switch, after set_version: once for each version on the way. An empty
  // state must stay equal to a new one. A machine on its own disk makes the change durable together
  // with the `skip` that follows, or it would convert twice after a crash.
  virtual void migrate(machine_version /*to*/) {}

  // -- for a machine in which things happen by themselves, such as keys that expire ---------------

  // The time at which the leader put the next commands into the log. It is the same on every node,
  // never goes back, and runs on evenly whatever happens to a clock; so results may depend on it.
  // Not called for the commands in a log of release 0.1.0. It may be ahead of the calendar:
  // see metrics::time_offset.
  virtual void set_time(log_time /*now*/) {}
  // The last time that the machine was told, if its snapshots keep it. The log continues from there
  // when it has no time of its own, as after a restore.
  virtual log_time time_of_state() const { return {}; }
  // When the machine next wants to be told the time, though nobody may send a command until then;
  // 0: never. No linearizable query that comes later is answered before set_time was called.
  virtual log_time due() const { return {}; }
  // What time it is for the next queries, about. It differs from node to node: use it only to say
  // how long something will take.
  virtual void set_clock(log_time /*now*/) {}

  // -- for a machine with commands that only the leader may run -----------------------------------

  struct moment {
    log_time time;                        // as for set_time
    std::chrono::milliseconds offset{0};  // metrics::time_offset
  };
  // Decides what is logged for writes with write_options::evaluate, such as scripts: it may use a
  // clock or randomness, or take long. Adds one replacement for each command, mostly its effects,
  // and must not change the state. Other writes may be among the commands; add those as they are.
  //
  // The replacements are applied to the state that this call sees, after set_time(now.time), or
  // from some point on not at all. After an exception the writes are answered with `invalid`.
  virtual void evaluate(moment /*now*/, frames_view commands, frames& replacements) {
    replacements.add_all(commands);
  }

  // -- for a machine whose results may differ in their bytes, or that has other effects -----------

  // A hash of the results and effects since the last call; 0 if there were none. The node asks
  // after each batch, and compares it with that of a replay and of the other members. Always return
  // 0 to have nothing compared, or always nothing to have the bytes of the results compared.
  virtual std::optional<uint64_t> take_checksum() { return std::nullopt; }

  // -- for a machine whose commands have types ----------------------------------------------------

  // See command_format.h. The node asks once, at its start. Null: any bytes may enter the log.
  virtual std::shared_ptr<const command_format> format() const { return nullptr; }

  // -- for a machine whose commands may contain several operations -------------------------------

  struct operations {
    uint64_t writes = 0, reads = 0;  // in all commands so far; only their growth counts
    uint64_t keys = 0;               // in the state now
  };
  // For monitors; called for each batch. Without it, each command counts as one write.
  virtual std::optional<operations> operation_counts() const { return std::nullopt; }

  // -- for a machine whose state outlives the process ---------------------------------------------

  // The last log entry that the state on the machine's own disk includes. The node asks once, at
  // its start. It does not apply commands up to there again, and loads no snapshot that ends there
  // or before.
  //
  // After a crash the state may be an earlier one, if it is complete. It must not be later than the
  // log, as it could be after a power cut when the log is not synced. It must belong to this node's
  // log and no other, so a machine keeps `log_storage::incarnation` with its state. 0, as of a
  // machine in memory: everything is applied.
  virtual log_index applied() const { return {}; }
  // The next entries, up to `last`, hold no commands. The machine only counts them as applied.
  virtual void skip(log_index /*last*/) {}
  // Whether calls wait for a disk, so that the state_machine actor needs a thread of its own.
  virtual bool blocks() const { return false; }
  // Removes erased and overwritten data from the machine's own files (compaction::erase_within).
  // The node repeats the call, with commands in between, until it returns true or an error; no call
  // may take long. True: the files have nothing that was erased before the first of these calls. No
  // source of a snapshot or digest is older than that call. `restore` ends the series.
  virtual absl::StatusOr<bool> remove_erased() { return true; }

  // -- for a machine that hands out numbers -------------------------------------------------------

  // `ctl restore` or `ctl recover` began a new cluster with this state, and its log continues after
  // `last`, above every index of the old cluster. The old cluster may have gone on beyond this
  // state: a machine that hands out numbers from a counter raises that counter to `last` here.
  virtual void begin_new_cluster(log_index last) { skip(last); }
};

}  // namespace troupe
