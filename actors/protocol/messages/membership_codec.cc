#include "actors/protocol/messages/membership_codec.h"

#include "absl/strings/str_cat.h"
#include "actors/core/quorum_text.h"
#include "actors/protocol/messages/membership_proto.h"
#include "actors/protocol/messages/wire_vocabulary.h"

namespace troupe {
namespace {

// The depth is bounded, so that a hostile tree does not exhaust the stack.
std::optional<core::quorum> read_quorum(const proto::Quorum& in, size_t depth) {
  if (depth == 0 || in.children().empty()) return std::nullopt;
  std::vector<core::quorum::child> children;
  for (const auto& c : in.children()) {
    if (!c.name().empty() && !core::is_quorum_name(c.name())) return std::nullopt;
    if (c.has_voter()) {
      children.push_back({c.weight(), node_id(c.voter()), c.name()});
    } else {
      auto group = read_quorum(c.group(), depth - 1);
      if (!group) return std::nullopt;
      children.push_back({c.weight(), std::move(*group), c.name()});
    }
  }
  return core::quorum(std::move(children), in.read_threshold(), in.write_threshold());
}

// A release before 0.6.0 would ignore the cluster version, and misread the log. It cannot decode a
// last quorum without children, so in the log and in snapshots that makes it exit.
bool has_barrier(const proto::Membership& members) {
  return wire::version_of(members.cluster_version()) >= cluster_version::outcomes;
}

std::string stored_form(proto::Membership members) {
  if (has_barrier(members)) members.add_configs();
  return members.SerializeAsString();
}

}  // namespace

void to_proto(const core::quorum& quorum, proto::Quorum* out) {
  for (const auto& child : quorum.children()) {
    auto* c = out->add_children();
    c->set_weight(child.weight);
    c->set_name(child.name);
    if (const auto* voter = std::get_if<node_id>(&child.kind))
      c->set_voter(voter->value);
    else
      to_proto(std::get<core::quorum>(child.kind), c->mutable_group());
  }
  out->set_read_threshold(quorum.read_threshold());
  out->set_write_threshold(quorum.write_threshold());
}

std::optional<core::quorum> from_proto(const proto::Quorum& message) {
  return read_quorum(message, core::quorum::max_depth);
}

void to_proto(node_id id, const core::member& member, proto::Membership::Node* out) {
  out->set_id(id.value);
  out->set_address(member.address);
  out->set_incarnation(member.incarnation);
  out->set_priority(member.priority);
  // Absent while it is empty: the bytes of the first membership identify the cluster.
  if (member.acknowledged) wire::put(member.acknowledged, out->mutable_acknowledged());
  out->set_founded(member.founded.value);
  out->set_never_campaigns(member.never_campaigns);
  out->set_data(member.data);
}

std::pair<node_id, core::member> from_proto(const proto::Membership::Node& message) {
  return {node_id(message.id()),
          {message.address(), message.incarnation(), message.priority(),
           wire::get(message.acknowledged()), log_time(message.founded()),
           message.never_campaigns(), message.data()}};
}

proto::Membership to_proto(const core::membership& members) {
  proto::Membership out;
  for (const auto& config : members.configs()) to_proto(config, out.add_configs());
  for (const auto& [id, member] : members.nodes()) to_proto(id, member, out.add_nodes());
  out.set_founding(members.founding().value);
  out.set_cluster_version(cluster_version_number(members.version()));
  return out;
}

std::optional<core::membership> from_proto(const proto::Membership& message) {
  std::vector<core::quorum> configs;
  for (const auto& c : message.configs()) {
    auto config = from_proto(c);
    if (!config) return std::nullopt;
    configs.push_back(std::move(*config));
  }
  std::map<node_id, core::member> nodes;
  for (const auto& node : message.nodes()) nodes.insert(from_proto(node));
  core::membership members(std::move(configs), std::move(nodes));
  members.set_founding(core::founding_id(message.founding()));
  members.set_version(wire::version_of(message.cluster_version()));
  return members;
}

std::string encode_membership(const core::membership& members) {
  return stored_form(to_proto(members));
}

std::optional<core::membership> decode_membership(std::string_view bytes) {
  proto::Membership message;
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return std::nullopt;
  auto& configs = *message.mutable_configs();
  if (has_barrier(message) && !configs.empty() && configs.rbegin()->children().empty())
    configs.RemoveLast();
  return from_proto(message);
}

core::founding_id founding_in(std::string_view membership) {
  return decode_membership(membership).value_or(core::membership()).founding();
}

cluster_version cluster_version_in(std::string_view membership) {
  return decode_membership(membership).value_or(core::membership()).version();
}

absl::Status check_supported(cluster_version v) {
  if (v <= cluster_version::newest) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("the data requires cluster version ", cluster_version_number(v),
                   ", and this release of Troupe supports up to ",
                   cluster_version_number(cluster_version::newest), "; run a newer one"));
}

batch_ptr first_batch(const core::membership& members, uint64_t group, cluster_version version) {
  auto entry = to_proto(members);
  entry.set_group(group);
  entry.clear_founding();  // the members may have been copied from another cluster
  entry.set_cluster_version(cluster_version_number(version));
  batch_builder builder;
  builder.add(stored_form(std::move(entry)));
  return builder.seal(batch_kind::membership, leader_id{}, log_tail{});
}

}  // namespace troupe
