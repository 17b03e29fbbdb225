// The commands on strings that are HyperLogLogs.
#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/hyperloglog.h"

namespace troupe::kv {
namespace {

// For a pass over all registers (meter.h).
constexpr uint64_t pass_cost = 20'000;

// As call::open_string() for its header.
std::optional<call::string_value> open_header(call& c, std::string_view key) {
  const auto found = c.open_string(key, 0, hyperloglog::header_bytes);
  if (!found || !found->exists || hyperloglog::is_header(found->bytes, found->size)) return found;
  c.reply.error("WRONGTYPE Key is not a valid HyperLogLog string value.");
  return std::nullopt;
}

// False: the reply is an error.
bool merge(call& c, words keys, hyperloglog& into) {
  // No valid string is longer, and the start of a longer one is corrupt, too.
  constexpr size_t most = hyperloglog::header_bytes + 2 * hyperloglog::registers + 1;
  for (const auto key : keys) {
    const auto header = open_header(c, key);
    if (!header) return false;
    if (!header->exists) continue;
    c.charge(pass_cost);
    const auto whole = c.open_string(key, 0, most);
    if (!whole || !into.merge(whole->bytes)) {
      c.reply.error("INVALIDOBJ Corrupted HLL object detected");
      return false;
    }
  }
  return true;
}

void keep(call& c, const hyperloglog& h) {
  c.charge(pass_cost);
  c.keep_string(c[1], h.bytes());
}

hyperloglog::observation observe(call& c, std::string_view element) {
  c.charge(20 + element.size());
  return hyperloglog::observe(element);
}

// Touches only the registers of the elements. Returns whether one has changed.
bool add_to_dense(call& c, std::string header) {
  bool changed = false;
  for (const auto element : c.all().subspan(2)) {
    const auto o = observe(c, element);
    std::string bytes(
        c.open_string(c[1], o.dense_offset(), 2).value_or(call::string_value()).bytes);
    if (!o.raise_in(bytes)) continue;
    c.data().overwrite(c[1], o.dense_offset(), bytes);
    changed = true;
  }
  if (!changed) return false;
  hyperloglog::mark_stale(header);
  c.data().overwrite(c[1], 0, header);
  return true;
}

void pfadd(call& c) {
  // For more, it is cheaper to unpack all registers.
  constexpr size_t few = 16;
  const auto header = open_header(c, c[1]);
  if (!header) return;
  if (header->exists && hyperloglog::is_dense(header->bytes) && c.size() <= few)
    return c.reply.integer(add_to_dense(c, std::string(header->bytes)) ? 1 : 0);
  hyperloglog h;
  if (c.size() > 2 && !merge(c, c.all().subspan(1, 1), h)) return;
  bool changed = !header->exists;
  for (const auto element : c.all().subspan(2)) changed |= h.add(observe(c, element));
  if (changed) keep(c, h);
  c.reply.integer(changed ? 1 : 0);
}

// Unlike Redis, it does not cache the count: that would make it a write.
void pfcount(call& c) {
  if (c.size() == 2) {
    const auto header = open_header(c, c[1]);
    if (!header) return;
    if (!header->exists) return c.reply.integer(0);
    if (const auto cached = hyperloglog::cached_count(header->bytes))
      return c.reply.integer(*cached);
  }
  hyperloglog all;
  if (!merge(c, c.all().subspan(1), all)) return;
  c.charge(pass_cost);
  c.reply.integer(all.count());
}

void pfmerge(call& c) {
  hyperloglog all;
  if (!merge(c, c.all().subspan(1), all)) return;
  keep(c, all);
  c.reply.ok();
}

constexpr uint32_t reads = in("hyperloglog") | in("read"), writes = in("hyperloglog") | in("write");

constexpr command table[] = {
    {{"pfadd", -2, writes | in("fast"), one_key, key_use::write}, pfadd, {.since = 1}},
    {{"pfcount", -2, reads | in("slow"), all_keys, key_use::read},
     pfcount,
     {.since = 1, .short_reply = true}},
    {{"pfmerge", -2, writes | in("slow"), all_keys, key_use::read_and_write, key_use::read},
     pfmerge,
     {.since = 1}},
};
const registration of_hyperloglogs{table};

}  // namespace

}  // namespace troupe::kv
