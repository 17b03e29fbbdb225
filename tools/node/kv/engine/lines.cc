#include "tools/node/kv/engine/lines.h"

#include <algorithm>

#include "proto/check.h"
#include "tools/node/kv/format/big_endian.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/format/plain_bytes.h"

namespace troupe::kv {
namespace {

// The pause between two invitations, and how many a client gets.
constexpr uint64_t pause_ms = 200, most_invitations = 3;
// Who has waited for so long is invited, to see whether it is still there.
constexpr uint64_t long_wait_ms = 600'000;
// So many of one line are invited at a time. Each that leaves makes room for the next.
constexpr uint64_t most_at_once = 1000;

constexpr value_type awaited_types[] = {value_type::list, value_type::sorted_set,
                                        value_type::stream};

// The first byte of a line's name has its database and its type, and the key follows. The line of a
// group has `group_mark` for a type, then the length of the key, the key and the group.
constexpr int type_bits = 4, group_mark = (1 << type_bits) - 1;
constexpr size_t length_bytes = 4;

bool is_of_group(std::string_view name) { return (name[0] & group_mark) == group_mark; }

value_type type_in(std::string_view name) {
  return is_of_group(name) ? value_type::stream : value_type(name[0] & group_mark);
}

lines::key_in_database key_in(std::string_view name) {
  const auto db = static_cast<uint8_t>(static_cast<uint8_t>(name[0]) >> type_bits);
  if (!is_of_group(name)) return {db, name.substr(1)};
  const auto both = name.substr(1 + length_bytes);
  const size_t length = std::min(big_endian_at(name.substr(1), length_bytes), both.size());
  return {db, both.substr(0, length), both.substr(length)};
}

// Whether what one client gets is gone for the others.
bool takes_turns(std::string_view name) {
  return is_of_group(name) || type_in(name) != value_type::stream;
}

}  // namespace

std::string lines::name_of(value_type type, key_in_database key) {
  std::string name(1,
                   static_cast<char>(key.db << type_bits | (key.group ? group_mark : int(type))));
  if (key.group) append_big_endian(key.key.size(), length_bytes, name);
  name.append(key.key).append(key.group.value_or(""));
  return name;
}

uint64_t lines::before(uint64_t client, value_type type, key_in_database key) const {
  const auto found = lines_.find(name_of(type, key));
  if (found == lines_.end()) return 0;
  const auto own = places_.find(client);
  if (own == places_.end()) return found->second.size();
  const auto& all = found->second;
  return std::ranges::lower_bound(all, standing{own->second.since, client}) - all.begin();
}

bool lines::has(uint64_t client, value_type type, key_in_database key) const {
  const auto own = places_.find(client);
  return own != places_.end() && std::ranges::count(own->second.names, name_of(type, key)) != 0;
}

void lines::each_in(const std::string& name, absl::FunctionRef<void(uint64_t client)> visit) const {
  if (const auto found = lines_.find(name); found != lines_.end())
    for (const standing& s : found->second) visit(s.client);
}

// -- clients come and go --------------------------------------------------------------------------

bool lines::stay(uint64_t client, log_time now) {
  const auto own = places_.find(client);
  if (own == places_.end()) return false;
  own->second.invited = 0;
  wait_until(now + long_wait_ms, client, own->second);
  return true;
}

bool lines::enter(uint64_t client, log_index since, log_time now, std::vector<std::string> names) {
  place fresh{since, now + long_wait_ms, 0, std::move(names)};
  if (bytes_ + cost(fresh) > most_bytes) return false;
  join(client, places_[client] = std::move(fresh));
  return true;
}

void lines::join(uint64_t client, const place& p) {
  const standing there{p.since, client};
  for (const auto& name : p.names) {
    auto& all = lines_[name];
    if (all.empty() && is_of_group(name)) ++group_lines_;
    const auto at = std::ranges::lower_bound(all, there);
    // A command may name a key twice.
    if (at == all.end() || *at != there) all.insert(at, there);
  }
  times_.emplace(p.until, client);
  bytes_ += cost(p);
  if (on_change_) on_change_(client);
}

void lines::leave(uint64_t client) {
  const auto own = places_.find(client);
  if (own == places_.end()) return;
  const place& p = own->second;
  const standing there{p.since, client};
  for (const auto& name : p.names) {
    const auto found = lines_.find(name);
    if (found == lines_.end()) continue;
    auto& all = found->second;
    if (const auto at = std::ranges::lower_bound(all, there); at != all.end() && *at == there)
      all.erase(at);
    if (all.empty()) {
      lines_.erase(found);
      if (is_of_group(name)) --group_lines_;
    } else if (takes_turns(name)) {
      noted_.insert(name);
    }
  }
  times_.erase({p.until, client});
  TROUPE_CHECK(cost(p) <= bytes_, "the bytes are those of all places");
  bytes_ -= cost(p);
  places_.erase(own);
  if (on_change_) on_change_(client);
}

size_t lines::cost(const place& p) {
  size_t bytes = 0;
  for (const auto& name : p.names) bytes += name.size() + overhead;
  return bytes;
}

void lines::wait_until(log_time until, uint64_t client, place& p) {
  times_.erase({p.until, client});
  p.until = until;
  times_.emplace(until, client);
  if (on_change_) on_change_(client);
}

// -- invitations ----------------------------------------------------------------------------------

void lines::note_all() {
  for (const auto& [name, all] : lines_) noted_.insert(name);
}

void lines::note(key_in_database key) {
  for (const auto type : awaited_types)
    if (auto name = name_of(type, key); lines_.contains(name)) noted_.insert(std::move(name));
}

void lines::note_groups(key_in_database key) {
  if (!has_groups()) return;
  const auto prefix = name_of(value_type::stream, {key.db, key.key, ""});
  for (auto at = lines_.lower_bound(prefix); at != lines_.end() && at->first.starts_with(prefix);
       ++at)
    noted_.insert(at->first);
}

void lines::invite(log_time now,
                   absl::FunctionRef<uint64_t(value_type type, key_in_database key)> elements) {
  for (const auto& name : std::exchange(noted_, {})) {
    const auto found = lines_.find(name);
    if (found == lines_.end()) continue;
    const auto& all = found->second;
    const uint64_t count = takes_turns(name)
                               ? std::min(elements(type_in(name), key_in(name)), most_at_once)
                               : all.size();
    for (size_t i = 0; i < std::min<uint64_t>(count, all.size()); ++i)
      if (auto& p = places_.at(all[i].client); p.invited == 0) invite(all[i].client, p, now);
  }
}

void lines::invite(uint64_t client, place& p, log_time now) {
  TROUPE_CHECK(times_.contains({p.until, client}), "each place has its time");
  ++p.invited;
  wait_until(now + pause_ms, client, p);
  tell(client);
}

void lines::tell(uint64_t client) {
  if (gateway_) gateway_->invite(client);
}

std::vector<uint64_t> lines::set_time(log_time now, size_t most) {
  std::vector<uint64_t> dismissed;
  for (; most > 0 && !times_.empty() && times_.begin()->first <= now; --most) {
    const uint64_t client = times_.begin()->second;
    auto& p = places_.at(client);
    if (p.invited == most_invitations)
      leave(dismissed.emplace_back(client));
    else if (p.invited == 1)
      call_the_roll(client, now);
    else
      invite(client, p, now);
  }
  return dismissed;
}

// Invites all clients of this one's node, which may be gone with it.
void lines::call_the_roll(uint64_t client, log_time now) {
  const uint64_t node = node_part(client);
  for (auto at = places_.lower_bound(node); at != places_.end() && node_part(at->first) == node;
       ++at) {
    auto& [other, p] = *at;
    if (p.invited > 1) continue;
    p.invited = 1;
    invite(other, p, now);
  }
}

// -- the whole state ------------------------------------------------------------------------------

void lines::restore(places all) {
  lines_.clear();
  times_.clear();
  bytes_ = group_lines_ = 0;
  places_ = std::move(all);
  for (const auto& [client, p] : places_) join(client, p);
  tell(invitations::everybody);
}

void lines::set_gateway(std::shared_ptr<invitations> gateway) {
  gateway_ = std::move(gateway);
  tell(invitations::everybody);
}

std::string encode(const lines::place& p) {
  std::string bytes;
  for (const uint64_t n : {p.since.value, p.until.value, p.invited})
    append_argument(as_bytes(n), bytes);
  for (const auto& name : p.names) append_argument(name, bytes);
  return bytes;
}

std::optional<lines::place> decode_place(std::string_view bytes) {
  arguments args(bytes);
  const auto number = [&] { return static_cast<uint64_t>(args.take_number()); };
  lines::place p{log_index(number()), log_time(number()), number(), {}};
  for (std::string_view name; !args.done(); p.names.emplace_back(name))
    if (!args.next(name) || name.empty() || (is_of_group(name) && name.size() <= length_bytes))
      return std::nullopt;
  return p;
}

}  // namespace troupe::kv
