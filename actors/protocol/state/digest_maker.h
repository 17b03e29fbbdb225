// Computes the machine's digest at an entry that asks for one, in steps between the batches that
// follow. A failure does no harm: this replica then takes no part in that comparison.
//
// Part of the state_machine actor.
#pragma once

#include <functional>
#include <memory>

#include "actors/machine.h"
#include "actors/protocol/context/node_context.h"

namespace troupe {

class digest_maker {
 public:
  using self_ptr = state_machine_actor::pointer;

  // `ended` is called after the last step, with or without a digest.
  digest_maker(self_ptr self, observed& board, std::function<void(const digest_report&)> ended)
      : self_(self), board_(board), ended_(std::move(ended)) {}

  // `of` has the state as of `at`. Null: it cannot be asked now. Precondition: !busy().
  void begin(log_index at, machine* of);
  void on_more();
  void give_up();
  // The state was replaced, so no earlier digest says anything about it.
  void forget();

  bool busy() const { return from_ != nullptr; }
  log_index at() const { return report_.at; }

 private:
  void run(const std::function<void()>& step);
  void publish();

  self_ptr self_;
  observed& board_;
  std::function<void(const digest_report&)> ended_;
  std::unique_ptr<digest_source> from_;
  digest_report report_;
  bool woken_ = false;  // digest_more is in the mailbox
};

}  // namespace troupe
