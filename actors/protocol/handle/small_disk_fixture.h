// For tests of a full disk, in virtual time.
#pragma once

#include <utility>

#include "actors/protocol/handle/raft_fixture.h"
#include "storage/durable/durable_storage.h"
#include "storage/env/memory_env.h"

namespace troupe {

// A base class, so that the files outlive the nodes.
struct with_memory_files {
  storage::memory_env files;
};

class small_disk_test : public with_memory_files, public virtual_raft_test {
 protected:
  // Starts a cluster of one with its log in `files`, and waits until it leads.
  raft& start_on_small_disk(node_options o) {
    o.genesis = members_of({1});
    storage::durable_options disk{.dir = "/data", .node = o.id, .incarnation = 1};
    disk.log.segments.size = MiB(1);
    o.storage = storage::durable_storage::open(files, disk).value();
    raft& node = nodes_.emplace_back(start_node(system_, std::move(o)).value());
    EXPECT_TRUE(run_until([&] { return node.is_leader(); }));
    return node;
  }
};

}  // namespace troupe
