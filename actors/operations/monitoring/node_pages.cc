// The pages of a plain node. They come from its board, so they answer while its actors are busy.
#include <utility>

#include "actors/operations/monitoring/cluster_view.h"
#include "actors/operations/monitoring/leader_changes.h"
#include "actors/operations/monitoring/page_content.h"
#include "actors/operations/monitoring/stall_detector.h"
#include "actors/operations/status/problem_summary.h"
#include "actors/prometheus/raft_metrics.h"
#include "actors/protocol/board/status.h"
#include "storage/try.h"

namespace troupe {
namespace monitoring {
namespace {

constexpr char node_page[] =
#include "actors/operations/monitoring/node_page.html.inc"
    ;

class node_source final : public page_source {
 public:
  node_source(raft node, const std::string& machine)
      : board_(node.board()),
        timing_(node.config().timing),
        longest_command_(node.config().longest_command),
        machine_(machine),
        stalled_(node),
        cluster_(view_cluster(node, machine)) {
    node.on_cluster_leader_change(
        [changes = leaders_](leader_id, leader_id leader) { changes->on_change(leader, now()); });
  }

  void look_for_stalls() override { stalled_.tick(); }
  std::string why_unhealthy() override {
    return summary_of_problem(illness(board_->get(), stalled_.get(), longest_command_));
  }
  std::string why_unready() override {
    return summary_of_problem(hindrance(board_->get(), stalled_.get(), now(), timing_));
  }
  void add_metrics(exposition& to) override {
    to.counter("troupe_leader_changes_total", "Leader changes that the node has seen.",
               leaders_->count());
    to.histogram("troupe_leaderless_seconds", "Periods without a known leader.");
    to.add_seconds(leaders_->without());
    add_raft_metrics(board_->get(), board_->measured(), now(), to);
  }
  std::string status_as_json(const std::string& /*unready*/) override {
    return public_status_json(status_of(*board_, now(), timing_), machine_);
  }
  std::string view_as_json(std::string_view /*query*/, const std::string& /*unready*/) override {
    return cluster_();
  }

 private:
  static instant now() { return std::chrono::steady_clock::now(); }

  const std::shared_ptr<const observed> board_;
  const core::timing timing_;
  const duration longest_command_;
  const std::string machine_;
  stall_detector stalled_;
  const std::function<std::string()> cluster_;
  const std::shared_ptr<leader_changes> leaders_ = std::make_shared<leader_changes>();
};

}  // namespace
}  // namespace monitoring

absl::StatusOr<status_pages> status_pages::of(const raft& node, status_page_options options) {
  auto source = std::make_shared<monitoring::node_source>(node, options.machine);
  TROUPE_TRY_LET(auto pages, monitoring::make_content({node.id(),
                                                       caf::actor_cast<caf::actor>(node.server()),
                                                       std::move(source),
                                                       monitoring::node_page,
                                                       {"/healthz", "/readyz"},
                                                       std::move(options)}));
  return status_pages(std::move(pages));
}

}  // namespace troupe
