// The things that the actors of a node share. They are made once, before the actors that use them.
#pragma once

#include <memory>
#include <string>

#include "actors/board/observed.h"
#include "actors/board/settings.h"
#include "actors/board/wall_clock.h"
#include "actors/messages/interfaces.h"
#include "actors/node_config.h"

namespace troupe {

struct node_context {
  node_id id;
  node_config config;  // as the node was started; `now` has later changes
  std::shared_ptr<settings> now = std::make_shared<settings>(config);
  std::shared_ptr<observed> board = std::make_shared<observed>();
  log_store_actor store;
  snapshot_sink_actor sink;     // empty: the node has no snapshots, and keeps its whole log
  bool storage_blocks = false;  // an actor that reads files gets a thread of its own
  wall_clock clock{instant()};
  std::string address;  // these two as in node_options
  bool genesis_is_complete = false;
  core::version_offer versions = {};
};

using context_ptr = std::shared_ptr<const node_context>;

inline context_ptr share(node_context c) {
  return std::make_shared<const node_context>(std::move(c));
}

}  // namespace troupe
