#include "actors/operations/monitoring/page_content.h"

#include <array>
#include <utility>

#include <openssl/sha.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "actors/operations/http/server.h"
#include "actors/operations/monitoring/process_metrics.h"
#include "actors/operations/monitoring/stall_detector.h"
#include "actors/operations/service/periodic.h"
#include "actors/operations/service/stop_signals.h"
#include "actors/prometheus/raft_metrics.h"
#include "storage/try.h"

namespace troupe {

struct status_pages::content {
  caf::actor_addr server;
  std::map<std::string, http::page> pages;
  std::set<std::string> probes;
  std::optional<service::periodic> stall_checks;
};

namespace monitoring {
namespace {

constexpr char page_style[] =
#include "actors/operations/monitoring/page.css.inc"
    ;

// How a policy names the only element of this kind that the page has.
std::string source_of(std::string_view page, std::string_view tag) {
  const auto begin = page.find(tag) + tag.size();
  const auto text = page.substr(begin, page.find("</", begin) - begin);
  std::array<unsigned char, SHA256_DIGEST_LENGTH> hash{};
  ::SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), hash.data());
  return absl::StrCat("'sha256-", absl::Base64Escape(std::string(hash.begin(), hash.end())), "'");
}

// Only what is in the page runs, and it talks to nobody but the node. What users wrote cannot
// become markup.
http_response page_of(std::string_view html) {
  const auto page =
      absl::StrReplaceAll(std::string(html), {{"<style>", absl::StrCat("<style>", page_style)}});
  return {200, page, "text/html; charset=utf-8",
          absl::StrCat(
              "default-src 'none'; connect-src 'self'; img-src data:; frame-ancestors 'none'; ",
              "require-trusted-types-for 'script'; script-src ", source_of(page, "<script>"),
              "; style-src ", source_of(page, "<style>"))};
}

http_response verdict(const std::string& fault) {
  return fault.empty() ? http_response{200, "ok\n"} : http_response{503, fault + "\n"};
}

http_response json_response(std::string text) { return {200, std::move(text), "application/json"}; }

std::string readiness_fault(const page_setup& s) {
  if (service::stop_signals::is_stopping()) return "the process is stopping";
  const auto why = s.source->why_unready();
  return why.empty() && s.options.why_unready ? s.options.why_unready() : why;
}

http_response metrics_page(const page_setup& s) {
  exposition to;
  add_node_info(s.id, to, s.options.machine, s.options.commit);
  to.gauge("troupe_ready", "1 while /readyz answers 200.", readiness_fault(s).empty());
  s.source->add_metrics(to);
  add_process_metrics(s.options, to);
  return {200, to.take(), "text/plain; version=0.0.4; charset=utf-8"};
}

}  // namespace

absl::StatusOr<std::shared_ptr<const status_pages::content>> make_content(page_setup setup) {
  auto made = std::make_shared<status_pages::content>();
  made->server = std::exchange(setup.server, nullptr).address();
  made->probes = setup.probes;
  const auto s = std::make_shared<const page_setup>(std::move(setup));
  made->pages = {
      {"/", [s](auto) { return page_of(s->html); }},
      {"/cluster",
       [s](auto query) {
         return json_response(s->source->view_as_json(query, readiness_fault(*s)));
       }},
      {"/healthz", [s](auto) { return verdict(s->source->why_unhealthy()); }},
      {"/readyz", [s](auto) { return verdict(readiness_fault(*s)); }},
      {"/metrics", [s](auto) { return metrics_page(*s); }},
      {"/status",
       [s](auto) { return json_response(s->source->status_as_json(readiness_fault(*s))); }},
  };
  for (const auto& [path, ask] : s->verdicts)
    made->pages[path] = [fault = ask](auto) { return verdict(fault()); };
  TROUPE_TRY(service::start_threads([&] {
    made->stall_checks.emplace(stall_detector::interval, [s] { s->source->look_for_stalls(); });
  }));
  return made;
}

}  // namespace monitoring

http_response status_pages::respond(std::string_view target) const {
  const std::pair<std::string, std::string> parts =
      absl::StrSplit(std::string(target), absl::MaxSplits('?', 1));
  const auto page = content_->pages.find(parts.first);
  if (page == content_->pages.end()) return {404, "No such endpoint.\n"};
  return page->second(parts.second);
}

absl::StatusOr<endpoint> status_pages::serve(server_options where) const {
  const auto owner = caf::actor_cast<caf::actor>(content_->server);
  if (!owner) return absl::FailedPreconditionError("the node has exited");
  auto started = http::server::start({.at = std::move(where.at),
                                      .ports = where.ports,
                                      .names = std::move(where.names),
                                      .pages = content_->pages,
                                      .probes = content_->probes});
  TROUPE_TRY_LET(std::shared_ptr<http::server> server, std::move(started));
  auto at = server->at();
  // Ends them here and now, so that the port is free when shutdown() returns.
  owner->attach_functor([server = std::move(server), pages = content_]() mutable {
    server = nullptr;
    pages = nullptr;
  });
  return at;
}

}  // namespace troupe
