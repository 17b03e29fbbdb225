#include "tools/node/kv/engine/executor.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "tools/node/kv/engine/databases.h"
#include "tools/node/kv/engine/notifications.h"
#include "tools/node/kv/store/memory/memory_pages.h"
#include "tools/node/kv/types/hash.h"

namespace troupe::kv {
namespace {

// Keys and pages that are removed at once: more would hold up the commands.
constexpr size_t most_removed = 1000, most_expired = 1 << 16;
// Bytes that are freed at once below the quota.
constexpr uint64_t most_ahead = 512 << 10;

// A little below the quota, so that not every write evicts.
uint64_t eviction_goal(const node_limits& l) { return l.maxmemory - l.maxmemory / 256; }

// How many fields or hashes to take at once when so many are overdue. One batch may add more than
// most_removed.
uint64_t share_of(uint64_t overdue) {
  return std::clamp<uint64_t>(overdue / 8, most_removed, most_expired);
}

}  // namespace

void executor::run(const invocation& i, reply_builder& reply, bool in_log) {
  const bool grows = i.what->may_add_data();
  if (context_.data == &buffer_) {
    grows_ |= grows;
    return execute(context_, i, reply);
  }
  const bool limited = context_.version >= version_1;
  if (grows && over_quota() && !make_room()) return reply.error(out_of_memory);
  const uint64_t pages_before = data_.collections().pages_added();
  if (i.args.size() > i.what->is.bounded_up_to && (limited || !in_log)) {
    buffered(
        [&] {
          execute(context_, i, reply);
          return true;
        },
        reply);
  } else {
    data_.costs().begin();
    execute(context_, i, reply);
    work_ += data_.costs().work();
  }
  if (limited) pay_for_pages(pages_before);
}

bool executor::atomically(absl::FunctionRef<bool()> commands, reply_builder& reply,
                          bool beyond_quota) {
  const auto run_all = [&] {
    const bool grew = grows_, keep = commands();
    if (beyond_quota) grows_ = grew;
    return keep;
  };
  if (context_.version < version_1 || context_.data == &buffer_) return run_all();
  const bool full = over_quota() && !make_room();
  const uint64_t pages_before = data_.collections().pages_added();
  grows_ = false;
  const auto within_quota = [&] {
    if (!run_all()) return false;
    return !(full && grows_ && buffer_.adds_data()) ||
           (reply.error(transaction_out_of_memory), false);
  };
  const bool kept = buffered(within_quota, reply);
  pay_for_pages(pages_before);
  return kept;
}

bool executor::buffered(absl::FunctionRef<bool()> commands, reply_builder& reply) {
  const uint64_t budget = limits_.effective().command_budget;
  buffer_.begin(work_per_byte * budget, budget);
  context_.data = &buffer_;
  size_t published = context_.published.size(), invalidated = context_.invalidated.size();
  const absl::Cleanup end = [this, &published, &invalidated] {
    context_.published.resize(published);
    context_.invalidated.resize(invalidated);
    work_ += buffer_.costs().work();
    buffer_.discard();
    context_.data = &data_;
  };
  try {
    if (!commands()) {
      buffer_.remove_spilled();
      return false;
    }
  } catch (const budget_exceeded&) {
    buffer_.remove_spilled();
    reply.error(over_budget);
    return false;
  }
  buffer_.commit();
  published = context_.published.size();
  invalidated = context_.invalidated.size();
  return true;
}

// -- the quota ------------------------------------------------------------------------------------

bool executor::over_quota() const {
  const uint64_t maxmemory = limits_.effective().maxmemory;
  return maxmemory != 0 && data_.used() > maxmemory;
}

bool executor::is_full() const {
  if (!over_quota() || has_garbage()) return false;
  const auto policy = limits_.effective().policy;
  return policy == eviction::none ||
         (policy == eviction::volatile_ttl && data_.first_to_expire(1).empty());
}

// Garbage goes first. One call frees as much as one command may add, so eviction keeps up. After
// the quota was lowered it needs several, and the commands run meanwhile, as in Redis.
bool executor::make_room() {
  const node_limits& limits = limits_.effective();
  const uint64_t before = data_.used(), goal = eviction_goal(limits);
  const auto most = [&] { return over_quota() ? limits.command_budget : most_ahead; };
  constexpr int most_sweeps = 16;
  int sweeps = 0;
  while (data_.used() > goal && data_.used() + most() > before) {
    if (has_dropped_pages())
      remove_dropped(most_removed);
    else if (has_flushed_keys() && sweeps++ < most_sweeps)
      databases(data_).remove_flushed(most_removed);
    else if (evict_some() == 0)
      return !over_quota();
  }
  return limits.policy != eviction::none || !over_quota();
}

size_t executor::evict_some() {
  constexpr size_t at_once = 16;
  const node_limits& limits = limits_.effective();
  std::vector<std::string> keys;
  const auto take = [&](std::string_view key) {
    if (!is_hidden(key)) keys.emplace_back(key);
  };
  if (limits.policy == eviction::volatile_ttl) keys = data_.first_to_expire(at_once);
  if (limits.policy == eviction::allkeys_random)
    for (const uint64_t from : {context_.random.below(database::hash_limit), uint64_t{0}})
      if (keys.empty()) data_.scan(from, at_once, take, [] { return true; });
  size_t count = 0;
  for (const auto& key : keys) {
    const bool was_live = data_.erase(key);
    ++(was_live ? evicted_ : expired_);
    if (was_live)
      notify_removal('e', "evicted", key);
    else
      notify_removal('x', "expired", key);
    ++count;
    if (data_.used() <= eviction_goal(limits) || has_dropped_pages()) break;
  }
  return count;
}

// -- garbage --------------------------------------------------------------------------------------

void executor::remove_dropped(size_t most) {
  if (data_.has_collections()) tree::remove_dropped(data_.collections(), most);
}

// Each new page removes two dropped ones, so these cannot pile up.
void executor::pay_for_pages(uint64_t added_before) {
  if (const uint64_t added = data_.collections().pages_added() - added_before; added > 0)
    remove_dropped(2 * added);
}

// One batch may add more keys that expire than most_removed.
void executor::collect_garbage() {
  const size_t share = context_.version < version_1 ? 0 : data_.expiring() / 32;
  const size_t most = std::clamp(share, most_removed, most_expired);
  if ((notifies(context_, 'x') || state_.waiting.has_groups()) &&
      data_.next_expiry() < data_.time())
    for (const auto& key : data_.first_to_expire(most)) {
      if (data_.find(key)) break;
      notify_removal('x', "expired", key);
    }
  const uint64_t keys = data_.expiring();
  data_.remove_expired(most);
  expired_ += keys - data_.expiring();
  if (has_flushed_keys()) databases(data_).remove_flushed(4 * most_removed);
  if (data_.has_schedule()) remove_overdue_fields();
  remove_dropped(most_removed);
}

// Each hash has at most one turn.
void executor::remove_overdue_fields() {
  // This runs between entries, where the observer would give a watch another index on each node.
  const absl::Cleanup restore = [this, before = data_.observe(nullptr)] { data_.observe(before); };
  const uint64_t hashes = data_.schedule().count_before(data_.time());
  std::set<std::string> seen;
  for (uint64_t removed = 0; seen.size() < hashes && removed < share_of(hashes);) {
    const auto [key, is_new] = seen.insert(data_.schedule().first_name());
    if (!is_new) return;
    removed += remove_overdue_fields_of(*key);
  }
}

// Returns how many they were, and at least 1.
uint64_t executor::remove_overdue_fields_of(const std::string& stored) {
  const auto found = data_.find(stored);
  if (!found) {
    data_.erase(stored);
    ++expired_;
    notify_removal('x', "expired", stored);
    return 1;
  }
  const auto old = data_.read(*found);
  std::string bytes(mark_of(old));
  auto roots = roots_of(old);
  hash fields(data_.collections(), roots);
  fields.set_time(data_.time());
  const uint64_t removed = fields.remove_overdue(share_of(fields.overdue()));
  if (fields.size() > 0)
    fields.append_to(bytes);
  else
    bytes.clear();
  data_.update(stored, hash::type, bytes);
  state_.watched.on_change_between_entries(database::hash_of(stored));
  notify_removal('h', "hexpired", stored);
  if (fields.size() == 0) notify_removal('g', "del", stored);
  return removed;
}

// Tells subscribers, and the readers of groups that wait at the key.
void executor::notify_removal(char letter, std::string_view event, std::string_view stored) {
  if (!notifies(context_, letter) && !state_.waiting.has_groups()) return;
  const auto db = databases(data_).owner_of(stored);
  if (!db) return;
  notify(context_, letter, event, *db, without_prefix(stored));
  state_.waiting.note_groups({*db, without_prefix(stored)});
}

bool executor::has_flushed_keys() const {
  return context_.version >= version_1 && data_.prefixed().keys != 0 &&
         databases(data_).flushed_keys() != 0;
}

bool executor::has_dropped_pages() const {
  return data_.has_collections() && data_.collections().has_dropped();
}

void dry_run(const invocation& i, reply_builder& reply) {
  memory_pages pages;
  table empty(&pages);
  context c{.data = &empty, .version = kv_versions.newest};
  reply.begin_reply({});
  execute(c, i, reply);
}

}  // namespace troupe::kv
