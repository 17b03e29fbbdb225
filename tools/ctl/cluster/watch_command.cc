// `watch`: asks all members once a second, until somebody ends it.
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <future>
#include <thread>

#include "absl/strings/str_replace.h"
#include "absl/time/clock.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"
#include "tools/ctl/report/cluster_history.h"
#include "tools/flags/printable.h"

namespace troupe::tools {
namespace {

constexpr duration period = std::chrono::seconds(1);

// A member, over one connection for as long as it answers.
struct watched {
  std::string address;
  std::optional<remote_node> node;
  std::future<std::optional<status>> answer;  // its end waits for whoever uses the above
};

std::optional<status> ask_watched(const session& s, watched& w) {
  if (!w.node)
    if (auto made = s.node.connect_to(w.address, s.chosen.patience); made.ok())
      w.node.emplace(std::move(*made));
  auto answer = w.node ? w.node->ask<status>(status_request{}, s.chosen.patience) : std::nullopt;
  if (!answer) w.node.reset();
  return answer;
}

class watcher {
 public:
  watcher(const session& s, const status& first)
      : session_(s), members_(first.members), members_at_(first.membership_at) {}

  // Takes a period at most. Who has not answered by then is asked no second time meanwhile.
  cluster_look look() {
    const auto until = std::chrono::steady_clock::now() + period;
    std::erase_if(nodes_, [&](const auto& n) { return !members_.contains(n.first); });
    for (const auto& [id, member] : members_.nodes()) {
      auto& node = nodes_[id];
      if (node.answer.valid()) continue;
      if (node.address != member.address) node.node.reset();
      node.address = member.address;
      node.answer = std::async(std::launch::async, [&] { return ask_watched(session_, node); });
    }
    cluster_look seen{members_, {}};
    for (auto& [id, node] : nodes_)
      seen.nodes[id] = node.answer.wait_until(until) == std::future_status::ready
                           ? node.answer.get()
                           : std::nullopt;
    learn(seen);
    return seen;
  }

 private:
  // Members that are new are asked from the next time on.
  void learn(const cluster_look& seen) {
    for (const auto& [id, node] : seen.nodes)
      if (node && members_at_ < node->membership_at) {
        members_ = node->members;
        members_at_ = node->membership_at;
      }
  }

  const session& session_;
  core::membership members_;
  log_id members_at_;
  std::map<node_id, watched> nodes_;
};

// On a terminal, the text takes the place of the last one. What others wrote controls nothing.
std::string on_terminal(const std::string& text) {
  return "\x1b[H" + absl::StrReplaceAll(printable_lines(text), {{"\n", "\x1b[K\n"}}) + "\x1b[J";
}

}  // namespace

exit_code watch(session& s) {
  const auto first = status_of(s);
  if (!first) return say(refused, no_status);
  if (first->members.empty()) return say(refused, "the node has no cluster yet; see its `status`");
  const bool terminal = ::isatty(STDOUT_FILENO) != 0;
  watcher members(s, *first);
  cluster_history history;
  while (std::ferror(stdout) == 0) {
    const auto next = std::chrono::steady_clock::now() + period;
    const auto seen = members.look();
    history.add(seen, absl::FormatTime("%H:%M:%S", absl::Now(), absl::LocalTimeZone()));
    const auto text = s.chosen.json ? cluster_json(seen) : cluster_text(seen, history.past());
    if (terminal && !s.chosen.json)
      print_raw(on_terminal(text));
    else
      print(text + "\n");
    std::this_thread::sleep_until(next);
  }
  return done;
}

}  // namespace troupe::tools
