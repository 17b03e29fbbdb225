#include "actors/server/advice.h"

#include "absl/strings/str_cat.h"
#include "proto/trace.h"

namespace troupe {
namespace {

std::string replica_command(const char* command, const node_context& node) {
  return absl::StrCat("`ctl ", command, " ", node.replica.name, " ", node.id.value, "`");
}

}  // namespace

std::string replacement_advice(const node_context& node, std::string_view plain) {
  if (!node.replica.host) return std::string(plain);
  return absl::StrCat("To replace this replica while the others have a quorum: ",
                      replica_command("remove-replica", node), ", then ",
                      replica_command("add-replica", node));
}

// An older copy of a host's directory would roll back its other groups, too.
std::string restore_advice(const node_context& node) {
  if (node.replica.host) return "remove the group, and restore its backup with `ctl restore`";
  return "restore the directory from a copy, or a new one from a backup with `ctl restore`";
}

void warn_of_removal(const node_context& node, std::string_view source) {
  const auto advice = node.replica.host
                          ? absl::StrCat("if the replica stays, ",
                                         replica_command("remove-replica", node), " deletes it")
                          : "stop it, or `ctl add-learner` it again";
  TROUPE_EVENT(warn) << "node " << node.id << " was removed from the cluster" << source << "; "
                     << advice;
}

}  // namespace troupe
