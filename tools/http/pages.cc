#include "tools/http/pages.h"

#include <array>

#include <openssl/sha.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/board/status.h"
#include "tools/http/cluster_view.h"
#include "tools/http/health.h"
#include "tools/http/metrics_text.h"
#include "tools/status/status_json.h"

namespace troupe::http {
namespace {

// The status page for people: one file, which asks the node for /cluster once a second.
constexpr std::string_view page =
#include "tools/http/page_html.h"
    ;

// How a policy names the only element of this kind that the page has.
std::string source_of(std::string_view tag) {
  const auto begin = page.find(tag) + tag.size();
  const auto text = page.substr(begin, page.find("</", begin) - begin);
  std::array<unsigned char, SHA256_DIGEST_LENGTH> hash{};
  ::SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), hash.data());
  return absl::StrCat("'sha256-", absl::Base64Escape(std::string(hash.begin(), hash.end())), "'");
}

// Only what is in the page runs, and it talks to nobody but the node. What users wrote cannot
// become markup.
std::string policy() {
  return absl::StrCat(
      "default-src 'none'; connect-src 'self'; img-src data:; frame-ancestors 'none'; ",
      "require-trusted-types-for 'script'; script-src ", source_of("<script>"), "; style-src ",
      source_of("<style>"));
}

answer status_page() {
  static const auto& rules = *new std::string(policy());
  return {200, std::string(page), "text/html; charset=utf-8", rules};
}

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
  to.probes = {"/healthz", "/readyz"};
  to.any_name = {"/healthz", "/readyz", "/metrics"};
  to.pages = {
      {"/", status_page},
      {"/cluster",
       [cluster = view_cluster(node.node, node.machine)] {
         return answer{200, cluster(), "application/json"};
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
