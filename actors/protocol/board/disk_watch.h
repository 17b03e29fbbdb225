// The disk_watch actor: looks at the files of its node once a second, and shows on the board how
// much room they take. It logs that soon after the start, and whenever it has changed much.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/protocol/board/observed.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "caf/actor.hpp"
#include "caf/typed_actor.hpp"

namespace troupe {

// What the files below a data directory take, and what is free there. A file that others remove
// meanwhile does not count.
disk_use look_at_files(const std::string& data_dir);

// Asks the disk, which may be slow: spawn it detached.
class disk_watch {
 public:
  static constexpr const char* actor_name = "disk_watch";
  using handle = caf::typed_actor<reacts_to<tick>>;
  struct options {
    std::string data_dir;
    std::shared_ptr<observed> board;
    std::vector<caf::actor> subjects;  // it ends when the last of them has ended
  };

  disk_watch(handle::pointer self, options o);
  handle::behavior_type behavior();

 private:
  void look();
  void log_changes();

  handle::pointer self_;
  const std::string data_dir_;
  const std::shared_ptr<observed> board_;
  metrics::counts before_;  // at the last look
  disk_use shown_;
  disk_use logged_;
  alarm next_;
};

}  // namespace troupe
