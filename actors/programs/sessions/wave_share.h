// A front's part in the waves of writes and of reads (wave_pacer.h). The fronts of all strands of a
// host may share them, so that their bundles still leave together.
//
// The front that sees a wave end wakes those that hold bundles for the next.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>

#include "actors/programs/sessions/wave_pacer.h"

namespace troupe {

class shared_waves;
// For fronts that have so many groups in all.
std::shared_ptr<shared_waves> make_shared_waves(size_t groups);

// Only its front may call it, unless a function says otherwise. Groups have that front's numbers.
class wave_share {
 public:
  enum kind : uint8_t { writes, reads };
  using paces = std::array<pace, 2>;  // by kind
  struct rest {
    bool holds_writes = false, holds_reads = false;
    instant until = instant::max();
  };

  // `wake` may be called in any thread, also after the front has exited.
  wave_share(std::shared_ptr<shared_waves> all, size_t groups, bool has_threads,
             std::function<void()> wake);

  paces paces_at(instant now);
  // How the front may sleep after it has sent by `how`. Nothing: a wave that it awaits has begun.
  std::optional<rest> rest_after(paces how, instant now);

  // As in wave_pacer.
  void on_sent(kind of, size_t group, size_t calls, instant now);
  void leave(kind of, size_t group);
  void on_answered(kind of, size_t group, instant now);
  // Any thread calls it for each request. Returns whether that ends a wave, so the front must wake.
  bool on_request();

 private:
  const std::shared_ptr<shared_waves> all_;  // null for a single group, which has no waves
  const bool has_threads_;
  size_t number_ = 0, first_group_ = 0;
};

}  // namespace troupe
