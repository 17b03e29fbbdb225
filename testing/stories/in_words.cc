#include "testing/stories/in_words.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/messages/messages.h"
#include "caf/error.hpp"
#include "testing/simulator/cluster/ledger.h"

namespace troupe::sim::story {
namespace {

std::string names_of(const std::set<node_id>& ids) {
  return absl::StrJoin(ids, " ",
                       [](std::string* out, node_id id) { absl::StrAppend(out, name_of(id)); });
}

// a, b, … z, aa: the oracle counts commands from 1 on.
std::string letters_of(uint64_t command) {
  std::string letters;
  for (; command != 0; command = (command - 1) / 26)
    letters.insert(letters.begin(), static_cast<char>('a' + (command - 1) % 26));
  return letters;
}

std::string letters_of(frames_view commands) {
  std::vector<std::string> all;
  for (const auto bytes : commands) all.push_back(letters_of(decode_command(bytes)));
  return absl::StrJoin(all, " ");
}

std::string reason(raft_errc code) { return std::string(to_string(code)); }

std::string text_of_round(uint64_t round) {
  return round == 0 ? "" : absl::StrCat(", round ", round);
}

// -- votes ----------------------------------------------------------------------------------------

std::string said(const core::vote_request& m) {
  if (m.wanted == vote{}) return "asks for no vote: do you hear of a leader?";
  return absl::StrCat("term ", m.wanted.leader.in.value, ", log ends at ", text_of(m.last),
                      m.handed_by == vote{} ? "" : ", as its leader wants");
}

std::string said(const core::vote_reply& m) {
  if (m.granted) return absl::StrCat("granted, ", text_of(m.saved));
  if (m.removed) return "refused, you are no member";
  if (m.led) return "there is a leader";
  if (m.candidacy == 0) return "no leader here";
  return absl::StrCat("refused, ", text_of(m.saved), ", log ends at ", text_of(m.last));
}

// -- the log --------------------------------------------------------------------------------------

std::string said(const core::append_request& m, const entry_at& known) {
  std::vector<std::string> entries;
  entries.reserve(m.batches.size());
  for (const auto& b : m.batches) entries.push_back(text_of(*b));
  return absl::StrCat("after ", text_of(m.previous), ": ",
                      entries.empty() ? "nothing new" : absl::StrJoin(entries, ", "),
                      m.committed ? "; committed " + text_of(known(m.committed)) : "",
                      text_of_round(m.round));
}

std::string said(const core::append_reply& m) {
  switch (m.verdict) {
    case core::verdict::matched:
      return absl::StrCat(m.durable ? "on disk up to " + text_of(m.durable) : "follows",
                          text_of_round(m.round));
    case core::verdict::conflict:
      return absl::StrCat("has no such entry, go on at ", text_of(m.hint));
    case core::verdict::rejected:
      return absl::StrCat("refused, ", text_of(m.saved));
    case core::verdict::failed:
      return "refused, cannot write";
    case core::verdict::replaced:
      return "refused, this is another disk";
  }
  return "?";
}

std::string said(const core::snapshot_request& m) {
  const auto of = absl::StrCat("snapshot up to ", text_of(m.snapshot.last));
  if (!m.bytes.empty()) return absl::StrCat(of, ", bytes from ", m.offset, " on");
  return m.offset == m.snapshot.size ? of + ", that is all: install it"
                                     : of + ", how much of it is there?";
}

std::string said(const core::snapshot_reply& m) {
  if (m.verdict == core::verdict::rejected) return absl::StrCat("refused, ", text_of(m.saved));
  if (m.verdict != core::verdict::matched) return "refused";
  return m.installed ? "installed" : absl::StrCat("lacks what comes from byte ", m.wanted, " on");
}

// -- clients and operators ------------------------------------------------------------------------

std::string said(const propose& m) {
  return m.commands.empty() ? "nothing" : letters_of(m.commands.view());
}

std::string said(const read& m) {
  if (m.queries.empty()) return "how far must I apply to see all that is committed?";
  switch (m.mode) {
    case read_mode::linearizable:
      return "by a round";
    case read_mode::stale:
      return "stale";
    case read_mode::lease:
      return "under the lease";
    case read_mode::follower:
      return "by the node that is asked";
  }
  return "?";
}

std::string said(const outcome& m, const entry_at& known) {
  if (m.code != raft_errc::none)
    return absl::StrCat(reason(m.code), m.leader ? ", ask " + name_of(m.leader) : "");
  if (m.under) return absl::StrCat("done, it is ", text_of(log_id{m.under, m.index}));
  if (m.results.empty()) return absl::StrCat("up to ", text_of(known(m.index)));
  const auto seen = decode_entry(*m.results.begin()).position;
  return absl::StrCat("sees ", seen, seen == 1 ? " write" : " writes");
}

struct in_words {
  std::string operator()(const change_members& c) const {
    std::vector<std::string> all;
    for (const auto& one : c.changes) {
      std::set<node_id> nodes;
      for (const auto& [id, m] : one.nodes) nodes.insert(id);
      all.push_back(absl::StrCat(verb(one.what), " ", names_of(nodes)));
    }
    return absl::StrJoin(all, ", ");
  }
  std::string operator()(const transfer& t) const { return "transfer to " + name_of(t.to); }
  std::string operator()(const elect& e) const { return name_of(e.who) + " shall campaign"; }
  std::string operator()(const snapshot_now& s) const { return "snapshot on " + name_of(s.who); }
  std::string operator()(const purge_now& p) const {
    return absl::StrCat("purge the log of ", name_of(p.who));
  }
  std::string operator()(const switch_version&) const { return "switch the machine version"; }
  std::string operator()(const check_states&) const { return "compare the states"; }
  std::string operator()(const rebuild& r) const { return "rebuild " + name_of(r.who); }
  std::string operator()(const host_command&) const { return "a command for a host"; }
  std::string operator()(const abort_change&) const { return "abort the change"; }
  std::string operator()(const abort_transfer&) const { return "abort the transfer"; }

  static const char* verb(core::member_change::kind what) {
    using kind = core::member_change::kind;
    switch (what) {
      case kind::add_voters:
        return "add voters";
      case kind::add_nodes:
        return "add learners";
      case kind::remove_nodes:
        return "remove";
      default:
        return "change";
    }
  }
};

std::string said(const admin_request& m) { return std::visit(in_words(), m.command); }

std::string said(const admin_reply& m) {
  return absl::StrCat(m.code == raft_errc::none ? "done" : reason(m.code),
                      m.why.empty() ? "" : ": " + m.why);
}

std::string said(const hash_log&) { return "which results?"; }

std::string said(const log_hash&) { return "their checksums"; }

std::string said(const status_request&) { return "who leads?"; }

std::string said(const status& s) {
  return s.leader ? absl::StrCat(name_of(s.leader), " leads") : "no leader here";
}

std::string said(const core::transfer_request& m) {
  return absl::StrCat("campaign now if your log ends at ", text_of(m.last));
}

std::string said(const core::transfer_reply& m) { return m.accepted ? "accepted" : "refused"; }

std::string said(const caf::error& e) { return reason(code_of(e, raft_errc::outcome_unknown)); }

// Those whose words need what their sender knows.
template <class Message>
std::string said(const Message& m, const entry_at&) {
  return said(m);
}

template <class Message>
bool tell_if(const caf::message& m, const entry_at& known, const char* kind, words& to) {
  if (!m.match_elements<Message>()) return false;
  to = {kind, said(m.get_as<Message>(0), known)};
  return true;
}

}  // namespace

std::string name_of(node_id id) {
  constexpr uint64_t most_nodes = 100;
  return id.value > most_nodes ? "client" : absl::StrCat("n", id.value);
}

std::string text_of(const log_id& id) {
  return absl::StrCat(id.leader.in.value, ".", id.index.value);
}

std::string text_of(const vote& v) {
  if (v == vote{}) return "no vote yet";
  return absl::StrCat("term ", v.leader.in.value, v.committed ? " led by " : " for ",
                      name_of(v.leader.node));
}

std::string text_of(const core::membership& m) {
  std::vector<std::string> configs;
  for (const auto& c : m.configs()) configs.push_back(names_of(c.voters()));
  auto text = "members " + absl::StrJoin(configs, " and ");
  const auto learners = m.learners();
  if (!learners.empty()) absl::StrAppend(&text, ", learners ", names_of(learners));
  std::set<node_id> unknown;
  for (const auto& [id, node] : m.nodes())
    if (node.incarnation == 0) unknown.insert(id);
  if (!unknown.empty()) absl::StrAppend(&text, " (disk of ", names_of(unknown), " not known yet)");
  return text;
}

std::string brief(const batch& b) {
  auto at = text_of(log_id{b.leader(), b.first_index()});
  switch (b.kind()) {
    case batch_kind::blank:
      return at + " blank";
    case batch_kind::commands:
      return absl::StrCat(at, " ", letters_of(b.entries()));
    case batch_kind::membership:
      return at + " members";
    case batch_kind::version:
      return at + " version";
  }
  return at;
}

std::string text_of(const batch& b) {
  if (b.kind() != batch_kind::membership) return brief(b);
  return absl::StrCat(text_of(log_id{b.leader(), b.first_index()}), " ",
                      text_of(*decode_membership(*b.entries().begin())));
}

words describe(const caf::message& m, const entry_at& known) {
  words w;
  const bool told =
      tell_if<core::vote_request>(m, known, "vote_request", w) ||
      tell_if<core::vote_reply>(m, known, "vote_reply", w) ||
      tell_if<core::append_request>(m, known, "append_request", w) ||
      tell_if<core::append_reply>(m, known, "append_reply", w) ||
      tell_if<core::snapshot_request>(m, known, "snapshot_request", w) ||
      tell_if<core::snapshot_reply>(m, known, "snapshot_reply", w) ||
      tell_if<core::transfer_request>(m, known, "transfer_request", w) ||
      tell_if<core::transfer_reply>(m, known, "transfer_reply", w) ||
      tell_if<propose>(m, known, "propose", w) || tell_if<read>(m, known, "read", w) ||
      tell_if<outcome>(m, known, "outcome", w) ||
      tell_if<admin_request>(m, known, "admin_request", w) ||
      tell_if<admin_reply>(m, known, "admin_reply", w) ||
      tell_if<status_request>(m, known, "status_request", w) ||
      tell_if<hash_log>(m, known, "hash_log", w) || tell_if<log_hash>(m, known, "log_hash", w) ||
      tell_if<status>(m, known, "status", w) || tell_if<caf::error>(m, known, "error", w);
  return told ? w : words{"message", ""};
}

}  // namespace troupe::sim::story
