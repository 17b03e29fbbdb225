#include "tools/node/gateway/sentinel.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/node/resp/writer.h"

namespace troupe::tools {

duration quorum_silence(const status& leader) {
  const auto has_quorum_within = [&](uint64_t ms) {
    return leader.members.satisfied(core::quorum_kind::write, [&](node_id id) {
      const auto peer = std::ranges::find(leader.replication, id, &status::peer::id);
      return id == leader.id || (peer != leader.replication.end() && peer->last_ack_ms <= ms);
    });
  };
  uint64_t least = has_quorum_within(0) ? 0 : UINT32_MAX;
  for (const auto& peer : leader.replication)
    if (peer.last_ack_ms < least && has_quorum_within(peer.last_ack_ms)) least = peer.last_ack_ms;
  return std::chrono::milliseconds(least);
}

// A leader also has an obstacle when its memory or disk is full, and no other node is better then.
node_id working_leader(const status& s) {
  if (s.leader != s.id || s.obstacle.empty()) return s.leader;
  return quorum_silence(s) < std::chrono::milliseconds(500) ? s.id : node_id();
}

bool is_connected(const status::peer& follower) {
  return follower.state != "unreachable" && follower.state != "replaced";
}

std::string run_id(const status& s) {
  return absl::StrCat("00000000", absl::Hex(s.run, absl::kZeroPad16),
                      absl::Hex(s.id.value, absl::kZeroPad16));
}

sentinel_view::sentinel_view(const std::vector<status>& answers, port_kind asked_at)
    : asked_at_(asked_at), membership_(answers.front().members) {
  const status& own = answers.front();
  for (const auto& s : answers) {
    if (&s != &own && !own.members.admits(s.id, s.incarnation)) continue;
    answered_.insert(s.id);
    const auto ports = advertisement::parse(s.client_address);
    const bool is_listed = ports || &s == &own;
    // This node stands in for a leader of a release that tells no address.
    if (s.id == own.leader && working_leader(s) == s.id) master_ = is_listed ? members_.size() : 0;
    if (is_listed) members_.push_back({ports.value_or(advertisement()), run_id(s), s.applied});
  }
}

void sentinel_view::add_silent(const status& last, duration silence) {
  if (const auto ports = advertisement::parse(last.client_address))
    silent_.push_back({*ports, run_id(last), last.applied, silence});
}

std::map<sentinel_events::instance, bool> sentinel_view::instances(port_kind at) const {
  using instance = sentinel_events::instance;
  std::map<instance, bool> found;
  const auto add = [&](instance::role kind, const member& m) {
    found[{kind, m.ports.at.host, m.ports.at.port}] |= !m.silence;
  };
  for (const auto* some : {&members_, &silent_})
    for (const auto& m : *some)
      if (m.ports.as_replica) add(instance::replica, m);
  for (const auto& m : other_sentinels(at)) add(instance::sentinel, m);
  return found;
}

std::optional<endpoint> sentinel_view::master() const {
  return master_ ? std::optional(members_[*master_].ports.at) : std::nullopt;
}

// Clients hang up on a replica whose INFO does not confirm that it is one.
std::vector<sentinel_view::member> sentinel_view::replicas() const {
  std::vector<member> found;
  for (size_t i = 0; master_ && i < members_.size(); ++i)
    if (i != *master_ && members_[i].ports.as_replica) found.push_back(members_[i]);
  for (const auto& m : silent_)
    if (master_ && m.ports.as_replica) found.push_back(m);
  return found;
}

// With their ports of that kind.
std::vector<sentinel_view::member> sentinel_view::other_sentinels(port_kind at) const {
  std::vector<member> found(members_.begin() + 1, members_.end());
  found.insert(found.end(), silent_.begin(), silent_.end());
  if (at == port_kind::sentinel)
    for (member& m : found) m.ports.at.port = m.ports.sentinel_port;
  std::erase_if(found, [](const member& m) { return m.ports.at.port == 0; });
  return found;
}

// Also the members whose address is unknown: clients distrust a Sentinel that counts too few.
size_t sentinel_view::count_other_sentinels() const {
  const size_t all = membership_.nodes().size(), known = answered_.size() + silent_.size();
  return other_sentinels(asked_at_).size() + all - std::min(all, known);
}

std::string sentinel_view::check_quorum() const {
  const auto answers = [this](node_id id) { return answered_.contains(id); };
  const auto usable = std::ranges::count_if(membership_.voters(), answers);
  if (membership_.can_serve(answers))
    return absl::StrCat("+OK ", usable,
                        " usable Sentinels. Quorum and failover authorization can be reached\r\n");
  return absl::StrCat("-NOQUORUM ", usable,
                      " usable Sentinels. Too few voters answer for a failover\r\n");
}

// A replication offset is the index of the last applied entry.
std::string sentinel_view::role(const std::vector<std::string>& names) const {
  std::string out;
  const auto offset = static_cast<int64_t>(members_.front().applied.value);
  if (asked_at_ == port_kind::sentinel) {
    resp::append_array(out, 2);
    resp::append_bulk(out, "sentinel");
    resp::append_strings(out, names);
  } else if (master_ != 0U) {
    const auto at = master().value_or(endpoint{"?"});
    resp::append_array(out, 5);
    resp::append_bulk(out, "slave");
    resp::append_bulk(out, at.host);
    resp::append_integer(out, at.port);
    resp::append_bulk(out, master_ ? "connected" : "connect");
    resp::append_integer(out, offset);
  } else {
    resp::append_array(out, 3);
    resp::append_bulk(out, "master");
    resp::append_integer(out, offset);
    resp::append_array(out, members_.size() - 1);
    for (const auto& m : std::span(members_).subspan(1)) {
      const auto& [host, port] = m.ports.at;
      resp::append_strings(out,
                           std::array{host, absl::StrCat(port), absl::StrCat(m.applied.value)});
    }
  }
  return out;
}

std::string sentinel_view::describe(const member& m, const std::string& name,
                                    const std::string& flags) const {
  constexpr std::chrono::milliseconds millisecond(1);
  std::vector<std::pair<std::string_view, std::string>> fields = {
      {"name", name},
      {"ip", m.ports.at.host},
      {"port", absl::StrCat(m.ports.at.port)},
      {"runid", m.run_id},
      {"flags", m.silence ? "s_down," + flags + ",disconnected" : flags},
      {"down-after-milliseconds", absl::StrCat(sentinel_events::down_after / millisecond)}};
  if (m.silence) fields.emplace_back("s-down-time", absl::StrCat(*m.silence / millisecond));
  if (flags == "master")
    fields.insert(fields.end(), {{"role-reported", flags},
                                 {"num-slaves", absl::StrCat(replicas().size())},
                                 {"num-other-sentinels", absl::StrCat(count_other_sentinels())},
                                 {"quorum", absl::StrCat(membership_.voters().size() / 2 + 1)}});
  if (flags == "slave")
    fields.insert(fields.end(), {{"role-reported", flags},
                                 {"master-link-status", "ok"},
                                 {"master-host", master()->host},
                                 {"master-port", absl::StrCat(master()->port)},
                                 {"slave-repl-offset", absl::StrCat(m.applied.value)}});
  std::string out;
  resp::append_group(out, resp::group::map, fields.size());
  for (const auto& [key, value] : fields) {
    resp::append_bulk(out, key);
    resp::append_bulk(out, value);
  }
  return out;
}

// Without a master, each reply is one after which clients ask their next Sentinel.
std::string sentinel_view::reply(redis::sentinel_question question,
                                 const std::vector<std::string>& names) const {
  using asked = redis::sentinel_question;
  std::string out;
  if (question == asked::quorum) return check_quorum();
  if (question == asked::id) {
    resp::append_bulk(out, members_.front().run_id);
  } else if (question == asked::address) {
    if (!master_) return std::string(resp::nil_array_reply);
    resp::append_strings(out, std::array{master()->host, absl::StrCat(master()->port)});
  } else if (question == asked::master) {
    if (!master_) return "-NOLEADER this node reaches no leader; ask another Sentinel\r\n";
    out = describe(members_[*master_], names.front(), "master");
  } else if (question == asked::masters) {
    if (!master_) return std::string(resp::empty_array_reply);
    resp::append_group(out, resp::group::marked, names.size());
    for (const auto& name : names) out += describe(members_[*master_], name, "master");
  } else {
    const auto listed = question == asked::replicas ? replicas() : other_sentinels(asked_at_);
    resp::append_group(out, resp::group::marked, listed.size());
    for (const auto& m : listed)
      out += describe(m, absl::StrCat(m.ports.at.host, ":", m.ports.at.port),
                      question == asked::replicas ? "slave" : "sentinel");
  }
  return out;
}

std::string sentinel_view::replication_info() const {
  if (is_replica()) {
    const auto at = master().value_or(endpoint{"?"});
    return absl::StrCat(
        "role:slave\r\nmaster_host:", at.host, "\r\nmaster_port:", at.port,
        "\r\nmaster_link_status:", master_ ? "up" : "down",
        "\r\nmaster_sync_in_progress:0\r\nslave_repl_offset:", members_.front().applied.value,
        "\r\nslave_read_only:0\r\nconnected_slaves:0\r\n");
  }
  auto all = replicas();
  std::erase_if(all, [](const member& m) { return m.silence.has_value(); });
  auto out = absl::StrCat("role:master\r\nconnected_slaves:", all.size(), "\r\n");
  for (size_t i = 0; i < all.size(); ++i)
    absl::StrAppend(&out, "slave", i, ":ip=", all[i].ports.at.host, ",port=", all[i].ports.at.port,
                    ",state=online,offset=", all[i].applied.value, ",lag=0\r\n");
  return out;
}

std::string sentinel_view::sentinel_info(const std::vector<std::string>& names) const {
  const auto at = master().value_or(endpoint{"?"});
  auto out = absl::StrCat("sentinel_masters:", names.size(), "\r\nsentinel_tilt:0\r\n");
  for (size_t i = 0; i < names.size(); ++i)
    absl::StrAppend(&out, "master", i, ":name=", names[i], ",status=", master_ ? "ok" : "sdown",
                    ",address=", at.host, ":", at.port, ",slaves=", replicas().size(),
                    ",sentinels=", count_other_sentinels() + 1, "\r\n");
  return out;
}

}  // namespace troupe::tools
