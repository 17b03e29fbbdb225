#include "actors/network/address_hints.h"

#include <arpa/inet.h>

#include <algorithm>
#include <random>
#include <utility>

#include "actors/network/dialer.h"
#include "actors/network/loopback.h"

namespace troupe {
namespace {

bool is_ip_address(const std::string& host) {
  in6_addr bytes{};
  return host.size() < INET6_ADDRSTRLEN && (::inet_pton(AF_INET, host.c_str(), &bytes) == 1 ||
                                            ::inet_pton(AF_INET6, host.c_str(), &bytes) == 1);
}

// The loopback address of another machine would lead to this one.
bool can_dial(const std::string& ip, const std::string& sender) {
  return is_ip_address(ip) && !is_wildcard({ip}) && (!is_loopback(ip) || is_loopback(sender));
}

void add_hint_once(std::vector<address_hint>& to, const address_hint& hint) {
  if (std::ranges::find(to, hint) == to.end()) to.push_back(hint);
}

}  // namespace

bool has_host_name(const std::string& address) {
  const auto at = parse_endpoint(address);
  return at && !is_ip_address(at->host);
}

std::shared_ptr<address_hints> address_hints::of(const caf::actor_system& system) {
  static auto& mutex = *new std::mutex;
  static auto& all = *new std::map<const void*, std::weak_ptr<address_hints>>;
  const std::lock_guard lock(mutex);
  if (auto known = all[&system].lock()) return known;
  std::erase_if(all, [](const auto& entry) { return entry.second.expired(); });
  auto made = std::make_shared<address_hints>();
  all[&system] = made;
  return made;
}

uint64_t address_hints::draw_process() {
  std::random_device rng;
  return uint64_t{rng()} << 32 | rng() | 1;
}

// A node that listens on one of several IP addresses may call from another.
void address_hints::add_caller(uint64_t connection, const std::string& sender,
                               address_hint claimed) {
  if (!has_host_name(claimed.address)) return;
  if (!can_dial(claimed.ip, sender)) claimed.ip = sender;
  const std::lock_guard lock(mutex_);
  of_callers_[connection] = std::move(claimed);
  ++changes_;
}

void address_hints::set_passed_on(uint64_t connection, const std::string& sender,
                                  std::vector<address_hint> hints) {
  std::erase_if(hints, [&](const auto& hint) { return !can_dial(hint.ip, sender); });
  const std::lock_guard lock(mutex_);
  passed_on_[connection] = std::move(hints);
}

void address_hints::forget(uint64_t connection) {
  const std::lock_guard lock(mutex_);
  changes_ += of_callers_.erase(connection);
  passed_on_.erase(connection);
}

std::vector<address_hint> address_hints::about(const std::string& address) const {
  std::vector<address_hint> found;
  const std::lock_guard lock(mutex_);
  for (const auto& [connection, hint] : of_callers_)
    if (hint.address == address) add_hint_once(found, hint);
  for (const auto& [connection, hints] : passed_on_)
    for (const auto& hint : hints)
      if (hint.address == address) add_hint_once(found, hint);
  return found;
}

std::vector<address_hint> address_hints::to_pass_on() const {
  std::vector<address_hint> found;
  const std::lock_guard lock(mutex_);
  for (const auto& [connection, hint] : of_callers_)
    if (found.size() < max_passed_on) add_hint_once(found, hint);
  return found;
}

void copy_detector::note(uint64_t peer, const std::vector<address_hint>& hints) {
  const auto earlier = std::exchange(suspects_, {});
  copies_.clear();
  for (const auto& hint : hints) {
    if (hint.process == peer) continue;
    suspects_.insert(hint.process);
    if (earlier.contains(hint.process)) copies_.insert(hint.process);
  }
}

}  // namespace troupe
