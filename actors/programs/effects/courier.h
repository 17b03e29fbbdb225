// The base of the actors that deliver outputs, calls and tasks while this node leads. It runs a
// delivery_loop, and shows stalls in the node's health.
//
// A courier tells the state machine actor what it has room for, by a standing_query. The first
// answer after the election has what earlier leaders have left. From then on, the state machine
// repeats the query after each batch, and so hands new work over in the turn in which it applies
// it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/programs/description/actor_description.h"
#include "actors/programs/effects/delivery_loop.h"
#include "actors/programs/effects/life_table.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/raft.h"
#include "actors/runtime/compat/actor.h"
#include "caf/event_based_actor.hpp"

namespace troupe {

class courier : public compat::event_actor {
 public:
  caf::behavior make_behavior() override;
  void on_exit() override;

 protected:
  using on_result = std::function<void(std::string_view result)>;

  // `program` must outlive the actor.
  courier(caf::actor_config& config, raft node, const actor_description& program,
          duration pause_after_failure);

  struct wanted_work {
    std::string query;        // for the items of all destinations that are not busy
    std::string idle_result;  // its result while the courier has nothing to do or to learn
    bool operator==(const wanted_work&) const = default;
  };
  // Nothing if no destination is free.
  virtual std::optional<wanted_work> wanted() const = 0;
  // Begins to deliver the items in the query's result. False if the result cannot be read.
  virtual bool deliver(std::string_view result) = 0;
  // Begins the deliveries that need no further item, if their destinations are free.
  virtual void resume_deliveries() {}
  // What goes to this destination, for people: "outputs", "calls to bank".
  virtual std::string describe(const std::string& to) const = 0;
  virtual void on_failed(const std::string& /*to*/) {}

  // For a courier with a behavior of its own, which passes `wake` and `tick` to the last two.
  void start();
  void ask_for_work();
  void on_tick(const tick& t);
  // Resumes the deliveries, and asks for work: at once, or also at that time.
  void advance();
  void advance_at(instant when) { alarm_.set_by(this, when); }

  // Proposes a command as one attempt of the delivery to `to`, which fails unless it is applied.
  void write(const peer_actor& server, const std::string& to, frames command, on_result then);
  // The same for a command that returns a value. The delivery also fails at an error result, and
  // begins anew if the command is postponed.
  void write_checked(const peer_actor& server, const std::string& to, frames command,
                     on_result then);
  // Gives the actor's present life its identity, as the whole delivery to `to`.
  void store_identity(const std::string& to, const identity_request& wanted);
  void on_progress(const std::string& to);
  // Each delivery ends with one of these two.
  void finish(const std::string& to);
  void fail(const std::string& to, const std::string& why);

  raft node_;
  const actor_description& program_;
  delivery_loop loop_;

 private:
  void on_answer(uint64_t number, const outcome& o);
  void show_stalls();
  void count_stalls(size_t count);
  std::string text_of(const delivery_loop::stall& s) const;

  alarm alarm_;
  bool is_about_to_ask_ = false;
  std::optional<wanted_work> standing_;  // the newest query, until it is answered
  uint64_t asked_ = 0;                   // the number of that query
  instant next_query_ = instant::min();  // after a result that could not be read
  size_t counted_stalls_ = 0;
  problem_slot problem_ = node_.make_problem_slot();
};

}  // namespace troupe
