#include "testing/simulator/cluster/earlier_cluster.h"

#include "actors/hosts/routing.h"
#include "actors/protocol/messages/membership_codec.h"
#include "caf/send.hpp"
#include "storage/offline/refound.h"
#include "storage/try.h"

namespace troupe::sim {
namespace {

constexpr core::founding_id earlier_founding(2);  // leaders draw only odd founding ids
constexpr uint64_t earlier_incarnations = uint64_t{1} << 41;

batch_ptr first_batch_of(const group& g) {
  return first_batch(g.first, g.name.empty() ? 0 : identity_of_group(g.name, g.generation));
}

std::string earlier_membership(const core::membership& like) {
  auto nodes = like.nodes();
  for (auto& [id, node] : nodes) node = {node.address, earlier_incarnations + id.value};
  core::membership earlier(like.configs(), std::move(nodes));
  earlier.set_founding(earlier_founding);
  return encode_membership(earlier);
}

}  // namespace

absl::Status make_earlier_directory(const cluster& c, node_id id, storage::memory_env& files) {
  const auto how = c.storage_options(id);
  storage::refounding earlier;
  earlier.incarnation = earlier_incarnations + id.value;
  earlier.first = first_batch_of(c.main());
  earlier.leader = {term(earlier_incarnations), id};
  earlier.seed_end = log_index(earlier_incarnations);
  TROUPE_TRY_LET(auto log, storage::durable_storage::open(files, how));
  TROUPE_TRY(storage::refound(files, *log, how.dir, earlier, how.log));
  log.reset();
  TROUPE_TRY_LET(log, storage::durable_storage::open(files, how));
  batch_builder registration;
  registration.add(earlier_membership(c.main().first));
  TROUPE_TRY(
      log->append({{registration.seal(batch_kind::membership, earlier.leader, log->tail())}}));
  TROUPE_TRY(log->sync());
  return log->note_committed(log->tail().last.index);
}

void install_earlier_backup(cluster& c, node_id id, bool stream_has_founding) {
  const auto& node = c.handle_of(id);
  const auto now = node.metrics();
  const log_id end{now.last.leader, now.last.index + 10};
  storage::memory_env files;
  files.create_dirs("dir").IgnoreError();
  const auto writer = storage::snapshot_writer::create(
      files, "dir/backup", {{end, 1}, end, earlier_membership(now.members), now.cluster});
  TROUPE_CHECK(writer.ok() && (*writer)->finish().ok(), "a disk without faults takes a snapshot");
  const auto backup = storage::snapshot_reader::open(files, "dir/backup").value();
  const auto founding = stream_has_founding ? earlier_founding : core::founding_id();
  const auto size = backup->size();
  caf::anon_send(node.server(), troupe::stage{now.cluster, backup->name(), 0,
                                              backup->raw(0, size).value(), 0, founding});
  caf::anon_send(node.server(), troupe::stage{now.cluster, backup->name(), size, "", 0, founding});
}

}  // namespace troupe::sim
