#include "actors/hosts/start/join_scanner.h"

#include <netdb.h>

#include <algorithm>
#include <array>
#include <set>
#include <thread>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/hosts/host_survey.h"
#include "actors/network/name_lookup.h"
#include "actors/operations/join/member_list.h"
#include "caf/scoped_actor.hpp"

namespace troupe {
namespace {

constexpr std::chrono::seconds scan_timeout(2);

// The numeric addresses of a name, by family. None if it does not resolve.
using addresses_by_family = std::map<int, std::set<std::string>>;
addresses_by_family by_family(const name_lookup::addresses& resolved, uint16_t port) {
  constexpr size_t max_addresses = 256;
  const addrinfo* found = resolved.ok() ? resolved->get() : nullptr;
  addresses_by_family all;
  for (std::array<char, NI_MAXHOST> host{}; found != nullptr; found = found->ai_next) {
    const bool is_v6 = found->ai_family == AF_INET6;
    if (all[found->ai_family].size() < max_addresses &&
        ::getnameinfo(found->ai_addr, found->ai_addrlen, host.data(), host.size(), nullptr, 0,
                      NI_NUMERICHOST) == 0)
      all[found->ai_family].insert(
          absl::StrCat(is_v6 ? "[" : "", host.data(), is_v6 ? "]:" : ":", port));
  }
  return all;
}

// Returns false if the answer is that of no host.
bool add_answer(const std::string& dialed, const admin_reply& got, join_scanner::answers& into) {
  proto::HostReply reply;
  if (!reply.ParseFromString(got.bytes)) return false;
  if (reply.has_newcomer()) into.newcomers.push_back({reply.newcomer().address(), reply, dialed});
  if (reply.id() != 0) into.hosts.push_back({own_address_in(reply), reply, dialed});
  return reply.has_newcomer() || reply.id() != 0;
}

}  // namespace

join_scanner::join_scanner(caf::actor_system& system, const member_options& options, security how)
    : system_(system) {
  const auto given = how;
  for (const auto& entry : split_list(options.join)) {
    how.name = given.name_at(entry);
    pools_.try_emplace(entry, system, how, options.network);
  }
}

// A new link needs a moment to connect.
join_scanner::answers join_scanner::scan(const std::set<std::string>& skipped) {
  constexpr size_t max_failure_bytes = 1000;
  answers found;
  open_links(skipped, found);
  auto unanswered = links_;
  const auto deadline = std::chrono::steady_clock::now() + scan_timeout;
  const auto is_connecting = [](const auto& entry) { return entry.second->failure().empty(); };
  do {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
    ask(unanswered, found);
  } while (std::ranges::any_of(unanswered, is_connecting) &&
           std::chrono::steady_clock::now() < deadline);
  for (const auto& [address, link] : unanswered)
    absl::StrAppend(&found.failures, "; ", address, ": ",
                    link->failure().empty() ? "no host of groups answers" : link->failure());
  found.failures.resize(std::min(found.failures.size(), max_failure_bytes));
  return found;
}

// A host may have an address in each family, and a name that does not resolve stands for one host.
void join_scanner::open_links(const std::set<std::string>& skipped, answers& into) {
  const auto before = std::exchange(links_, {});  // keeps those open that are still needed
  std::map<std::string, name_lookup> lookups;
  for (const auto& [entry, pool] : pools_)
    if (const auto name = parse_endpoint(entry); name && !pool.network().find_peer)
      lookups.try_emplace(entry, *name);
  for (auto& [entry, pool] : pools_) {
    const auto name = lookups.contains(entry) ? parse_endpoint(entry) : std::nullopt;
    size_t count = 1;
    if (!name && !skipped.contains(entry)) links_[entry] = pool.open(entry);
    const auto families =
        name ? by_family(lookups.at(entry).await(&system_), name->port) : addresses_by_family();
    for (const auto& [family, addresses] : families) {
      count = std::max(count, addresses.size());
      for (const auto& address : addresses)
        if (!skipped.contains(address)) links_[address] = pool.open(address);
    }
    if (name && families.empty()) absl::StrAppend(&into.failures, "; ", entry, " does not resolve");
    into.addresses += count;
  }
}

void join_scanner::ask(links& unanswered, answers& into) {
  proto::HostRequest request;
  request.set_list(only_hosts);
  const caf::scoped_actor self(system_);
  const auto send = [&](const peer_actor& to) {
    return self->request(to, scan_timeout, to_admin_request(request, scan_timeout));
  };
  std::vector<std::pair<std::string, decltype(send({}))>> sent;
  for (const auto& [address, link] : unanswered) sent.emplace_back(address, send(link->actor()));
  for (auto& open : sent)
    open.second.receive(
        [&](const admin_reply& got) {
          if (add_answer(open.first, got, into)) unanswered.erase(open.first);
        },
        [](const caf::error&) {});
}

}  // namespace troupe
