#include "actors/serve.h"

#include <algorithm>
#include <cerrno>
#include <iostream>
#include <print>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "actors/programs/api/json_message.h"
#include "actors/types/json/json.h"
#include "storage/env/home_directory.h"

namespace troupe::entity_detail {
namespace {

// A host that has peers answers 503 while it starts, so that a load balancer tries another. One
// that has an address is deployed: it must not start on an empty folder when its program is
// renamed.
absl::StatusOr<member_options> with_defaults(member_options o, const actor_description& what) {
  if (!o.cluster.empty() || !o.join.empty() || !o.check_against.empty()) return o;
  // Below the listener's own timeout, which would close the connections that have waited.
  o.api.start_wait = std::chrono::seconds(8);
  if (!o.address.empty()) return o;
  o.address = "127.0.0.1:7201";
  if (o.api.address.empty() && !what.public_messages.empty()) o.api.address = "127.0.0.1:8201";
  if (!o.data_dir.empty()) return o;
  const auto folder = storage::expand_home(
      absl::StrCat("~/.local/share/troupe-services/", program_invocation_short_name));
  if (!folder) return absl::InvalidArgumentError("data-dir: is needed, since HOME is not set");
  o.data_dir = *folder;
  return o;
}

// A read changes nothing, and one with few fields is the likeliest to succeed. That of a workflow's
// result fails before the run.
std::string example_request(const actor_description& what, const std::string& address) {
  const auto& all = what.public_messages;
  const auto& chosen = *std::ranges::min_element(all, {}, [&](const auto& m) {
    const bool is_read = what.types.is_read.at(m.id);
    if (!is_read || m.awaits != 0) return SIZE_MAX - (is_read ? 0 : 1);
    return m.message->of_last_field().root().parts.size();
  });
  const auto operation = json_message(what, chosen).describe("", "key");
  const auto body = absl::StrReplaceAll(
      codec::to_json(chosen.message->of_last_field(), "", {.is_for_caller = true}).value_or("{}"),
      {{"'", "'\\''"}, {R"("0000-00-00")", R"("2030-01-31")"}, {R"("0000-00")", R"("2030-01")"}});
  return absl::StrCat("curl -w '\\n' ", address, "/", operation.type, "/example/",
                      operation.message, " -d '", body, "'");
}

void print_greeting(const member_options& o, const actor_description& what) {
  std::println(std::cout, "The service runs, with its data in {}", o.data_dir);
  if (!o.api.address.empty() && o.api.token_file.empty() && o.api.tls_cert.empty())
    std::println(std::cout, "Try: {}", example_request(what, o.api.address));
  std::cout.flush();
}

}  // namespace

int run_service(int argc, char** argv, const actor_description& what, size_t shards,
                const std::function<void(const group_host&)>& add_workers) {
  const auto run = [&](caf::actor_system& system, const host_config& config) {
    const auto options = value_or_exit(with_defaults(value_or_exit(options_of(config)), what));
    const auto host = value_or_exit(start_host(system, &options, what, shards));
    add_workers(host);
    print_greeting(options, what);
    run_until_stopped(host);
  };
  return caf::exec_main<>(run, argc, argv);
}

}  // namespace troupe::entity_detail
