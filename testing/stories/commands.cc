#include "testing/stories/commands.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "testing/stories/player.h"

namespace troupe::sim::story {
namespace {

using words_left = std::vector<absl::string_view>;

std::optional<node_id> as_node(absl::string_view word) {
  uint64_t id = 0;
  if (!absl::ConsumePrefix(&word, "n") || !absl::SimpleAtoi(word, &id)) return std::nullopt;
  return node_id(id);
}

// The nodes that the words from `at` on begin with.
std::vector<node_id> take_nodes(const words_left& words, size_t& at, bool many) {
  std::vector<node_id> nodes;
  while (at < words.size() && (many || nodes.empty())) {
    const bool joins = !nodes.empty() && words[at] == "and" && at + 1 < words.size();
    const auto id = as_node(words[joins ? at + 1 : at]);
    if (!id) break;
    nodes.push_back(*id);
    at += joins ? 2 : 1;
  }
  return nodes;
}

// Whether the words from `at` on begin with what the pattern wants. Steps over it.
bool take(absl::string_view wanted, const words_left& words, size_t& at, arguments& found) {
  if (at == words.size()) return false;
  if (wanted == "<node>" || wanted == "<nodes>") {
    found.nodes.push_back(take_nodes(words, at, wanted == "<nodes>"));
    return !found.nodes.back().empty();
  }
  const auto word = words[at++];
  return wanted == "<number>" ? absl::SimpleAtoi(word, &found.number) : word == wanted;
}

}  // namespace

std::optional<arguments> match(absl::string_view pattern, absl::string_view text) {
  const auto plain = absl::StrReplaceAll(text, {{",", ""}});
  const words_left words = absl::StrSplit(plain, ' ', absl::SkipEmpty());
  arguments found;
  size_t at = 0;
  for (const absl::string_view wanted : absl::StrSplit(pattern, ' '))
    if (!take(wanted, words, at, found)) return std::nullopt;
  if (at != words.size()) return std::nullopt;
  return found;
}

// -- what they do ---------------------------------------------------------------------------------

namespace {

using change = core::member_change::kind;

std::vector<command> beginnings() {
  return {
      {"new cluster of <nodes>", [](player& p, const arguments& a) { p.open(a.nodes[0], {}); }},
      {"new cluster of <nodes> without <nodes> yet",
       [](player& p, const arguments& a) {
         auto all = a.nodes[0];
         all.insert(all.end(), a.nodes[1].begin(), a.nodes[1].end());
         p.open(all, {});
         p.nodes().kill(a.node(1));
       }},
      {"<node> leads <nodes>",
       [](player& p, const arguments& a) { p.begin_in_the_middle(a.node(), a.nodes[1], {}); }},
      {"<node> leads <nodes> but not <node>",
       [](player& p, const arguments& a) {
         p.begin_in_the_middle(a.node(), a.nodes[1], a.nodes[2]);
       }},
  };
}

std::vector<command> events() {
  const auto first = [](player& p, const arguments& a) { p.time_out_first(a.nodes[0]); };
  return {
      {"<node> times out first", first},
      {"<nodes> time out together", first},
      {"wait <number> ms",
       [](player& p, const arguments& a) { p.wait(std::chrono::milliseconds(a.number)); }},
      {"start <nodes>",
       [](player& p, const arguments& a) {
         for (const auto id : a.nodes[0]) p.start(id);
       }},
      {"kill <nodes>",
       [](player& p, const arguments& a) {
         for (const auto id : a.nodes[0]) p.nodes().kill(id);
       }},
      {"cut the power of <node>",
       [](player& p, const arguments& a) { p.nodes().cut_power(a.node()); }},
      {"wipe the disk of <node>", [](player& p, const arguments& a) { p.wipe(a.node()); }},
      {"the disk of <node> stalls",
       [](player& p, const arguments& a) { p.nodes().stall_disk(a.node(), true); }},
      {"the disk of <node> answers again",
       [](player& p, const arguments& a) { p.nodes().stall_disk(a.node(), false); }},
      {"cut <node> from <nodes>",
       [](player& p, const arguments& a) {
         for (const auto id : a.nodes[1]) {
           p.net().cut(a.node(), id);
           p.net().cut(id, a.node());
         }
       }},
      {"nothing from <nodes> reaches <node>",
       [](player& p, const arguments& a) {
         for (const auto id : a.nodes[0]) p.net().cut(id, a.node(1));
       }},
      {"heal the network", [](player& p, const arguments&) { p.net().heal(); }},
  };
}

std::vector<command> requests() {
  const auto reads = [](read_mode mode) {
    return [mode](player& p, const arguments& a) { p.read(a.node(), mode); };
  };
  const auto changes = [](change what) {
    return [what](player& p, const arguments& a) { p.change_members(what, a.nodes[0]); };
  };
  return {
      {"write at <node>", [](player& p, const arguments& a) { p.write(a.node()); }},
      {"read at <node>", reads(read_mode::linearizable)},
      {"read at <node> under the lease", reads(read_mode::lease)},
      {"read from <node> itself", reads(read_mode::follower)},
      {"add learner <node>", changes(change::add_nodes)},
      {"add voter <node>", changes(change::add_voters)},
      {"remove <node>", changes(change::remove_nodes)},
      {"transfer the leadership to <node>",
       [](player& p, const arguments& a) { p.order(transfer{a.node()}); }},
      {"make a snapshot on <node>",
       [](player& p, const arguments& a) { p.order(snapshot_now{a.node()}); }},
      {"purge the log of <node>",
       [](player& p, const arguments& a) {
         p.order(purge_now{a.node(), p.nodes().handle_of(a.node()).metrics().snapshot});
       }},
      {"show the logs", [](player& p, const arguments&) { p.show_logs(); }},
  };
}

}  // namespace

const std::vector<command>& vocabulary() {
  static const auto all = [] {
    auto commands = beginnings();
    for (const auto& more : {events(), requests()})
      commands.insert(commands.end(), more.begin(), more.end());
    return commands;
  }();
  return all;
}

}  // namespace troupe::sim::story
