#include "tools/http/pages.h"

#include "actors/board/status.h"
#include "tools/http/cluster_view.h"
#include "tools/http/health.h"
#include "tools/http/metrics_text.h"
#include "tools/http/page.h"
#include "tools/status/status_json.h"

namespace troupe::http {
namespace {

instant now() { return std::chrono::steady_clock::now(); }

answer verdict(const std::string& fault) {
  return fault.empty() ? answer{200, "ok\n"} : answer{503, fault + "\n"};
}

std::string why_unready(const shown_node& node, const metrics& facts) {
  const auto why = hindrance(facts, node.stalled->get(), now(), node.timing);
  return why.empty() && !node.accepts_clients() ? "the Redis port is closed" : why;
}

answer metrics_of(const shown_node& node) {
  const auto facts = node.node.metrics();
  const bool ready = why_unready(node, facts).empty();
  return {200, metrics_text(node, facts, ready, now()), "text/plain; version=0.0.4; charset=utf-8"};
}

}  // namespace

void add_pages(shown_node node, server_options& to) {
  const auto cluster = std::make_shared<cluster_view>(node.node, node.machine);
  to.probes = {"/healthz", "/readyz"};
  to.any_name = {"/healthz", "/readyz", "/metrics"};
  to.pages = {
      {"/", status_page},
      {"/cluster",
       [cluster] {
         return answer{200, cluster->as_json(), "application/json"};
       }},
      {"/healthz", [node] { return verdict(illness(node.node.metrics(), node.stalled->get())); }},
      {"/readyz", [node] { return verdict(why_unready(node, node.node.metrics())); }},
      {"/metrics", [node] { return metrics_of(node); }},
      {"/status",
       [node] {
         const auto status = status_of(*node.node.board(), now(), node.timing);
         return answer{200, tools::status_json(status, node.machine), "application/json"};
       }},
  };
}

}  // namespace troupe::http
