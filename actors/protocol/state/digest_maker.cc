#include "actors/protocol/state/digest_maker.h"

#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

void digest_maker::begin(log_index at, machine* of) {
  report_ = {at};
  // The machine may take long to copy its state, and ctl waits only while this is shown.
  report_.pending = of != nullptr;
  board_.post([this](metrics& m) { m.machine.check = report_; });
  run([&] { from_ = of != nullptr ? of->begin_digest() : nullptr; });
  publish();
}

void digest_maker::on_more() {
  woken_ = false;
  if (!from_) return;
  run([this] {
    report_.digest = from_->next();
    if (report_.digest) from_.reset();
  });
  if (from_) return;
  publish();
  ended_(report_);
}

// Runs one step, and asks for the next one with a message to the actor itself, so that a long
// digest does not hold up the messages in the mailbox.
void digest_maker::run(const std::function<void()>& step) {
  try {
    step();
  } catch (const std::exception& e) {
    TROUPE_EVENT(warn) << "the state machine's digest failed: " << e.what();
    from_.reset();
  } catch (...) {
    TROUPE_EVENT(warn) << "the state machine's digest failed";
    from_.reset();
  }
  if (from_ && !std::exchange(woken_, true)) self_->send(self_, digest_more{});
}

void digest_maker::give_up() {
  if (std::exchange(from_, nullptr)) publish();
}

void digest_maker::forget() {
  from_.reset();
  report_ = {};
  publish();
}

void digest_maker::publish() {
  report_.pending = busy();
  board_.post([this](metrics& m) { m.machine.check = report_; });
}

}  // namespace troupe
