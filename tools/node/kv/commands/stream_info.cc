// XINFO: what a stream, its groups and their consumers are like.
#include "tools/node/kv/commands/stream_words.h"

namespace troupe::kv {
namespace {

void show_field(call& c, std::string_view name, std::string_view text) {
  c.charge(100);
  c.reply.bulk(name);
  c.reply.bulk(text);
}

void show_field(call& c, std::string_view name, uint64_t n) {
  c.charge(100);
  c.reply.bulk(name);
  c.reply.count(n);
}

// Three fields.
void show_position(call& c, const stream& s, consumer_groups::position p) {
  show_field(c, "last-delivered-id", p.last.text());
  c.reply.bulk("entries-read");
  if (p.entries_read == consumer_groups::position::unknown)
    c.reply.nil();
  else
    c.reply.integer(p.entries_read);
  c.reply.bulk("lag");
  const auto lag = s.lag_of(p, counting_of(c));
  if (lag)
    c.reply.integer(*lag);
  else
    c.reply.nil();
}

void show_groups(call& c, const stream& s) {
  c.reply.begin(group::marked, s.readers().size());
  s.readers().walk([&](std::string_view name, consumer_groups::position p) {
    c.reply.begin(group::map, 6);
    show_field(c, "name", name);
    show_field(c, "consumers", s.readers().count_consumers(name));
    show_field(c, "pending", s.readers().count_pending({name}));
    show_position(c, s, p);
    return !c.reply.full();
  });
}

// A consumer is only seen when it gets entries, which Redis 7.2 calls active.
bool shows_activity(const call& c) { return c.ctx.version >= version_3; }

void show_consumers(call& c, const consumer_groups& groups) {
  if (!groups.find(c[3])) return refuse_missing_group(c);
  c.reply.begin(group::marked, groups.count_consumers(c[3]));
  groups.walk_consumers(c[3], [&](std::string_view name, log_time seen) {
    c.reply.begin(group::map, shows_activity(c) ? 4 : 3);
    show_field(c, "name", name);
    show_field(c, "pending", groups.count_pending({c[3], name}));
    show_field(c, "idle", idle_since(c, seen));
    if (shows_activity(c)) show_field(c, "inactive", idle_since(c, seen));
    return !c.reply.full();
  });
}

// Seven fields.
void show_history(call& c, const stream& s) {
  const auto past = s.past();
  // Clients expect Redis' radix tree, which has a key for about a hundred entries.
  const uint64_t radix_keys = (s.length() + 99) / 100;
  show_field(c, "length", s.length());
  show_field(c, "radix-tree-keys", radix_keys);
  show_field(c, "radix-tree-nodes", radix_keys + 1);
  show_field(c, "last-generated-id", past.last.text());
  show_field(c, "max-deleted-entry-id", past.max_deleted.text());
  show_field(c, "entries-added", past.added);
  show_field(c, "recorded-first-entry-id", s.first_id().text());
}

void show_stream(call& c, const stream& s) {
  const auto show_at = [&](std::string_view name, stream_id id) {
    c.reply.bulk(name);
    const auto e = s.find(id);
    if (e)
      show_entry(c, *e);
    else
      c.reply.nil();
  };
  c.reply.begin(group::map, 10);
  show_history(c, s);
  show_field(c, "groups", s.readers().size());
  show_at("first-entry", s.first_id());
  show_at("last-entry", s.top_id());
}

// -- FULL -----------------------------------------------------------------------------------------

// Two fields.
void show_pending(call& c, const consumer_groups& groups, consumer_groups::owner of,
                  uint64_t most) {
  const uint64_t count = groups.count_pending(of);
  show_field(c, "pel-count", count);
  c.reply.bulk("pending");
  c.reply.begin(group::array, std::min(count, most));
  groups.walk_pending(of, {}, [&](consumer_groups::pending p) {
    c.charge(200);
    c.reply.begin(group::array, of.consumer ? 3 : 4);
    c.reply.bulk(p.id.text());
    if (!of.consumer) c.reply.bulk(p.consumer);
    c.reply.count(c.date_of(p.delivered));
    c.reply.count(p.deliveries);
    return --most > 0 && !c.reply.full();
  });
}

void show_all_consumers(call& c, const consumer_groups& groups, std::string_view of,
                        uint64_t most) {
  c.reply.begin(group::array, groups.count_consumers(of));
  groups.walk_consumers(of, [&](std::string_view name, log_time seen) {
    c.reply.begin(group::map, shows_activity(c) ? 5 : 4);
    show_field(c, "name", name);
    show_field(c, "seen-time", c.date_of(seen));
    if (shows_activity(c)) show_field(c, "active-time", c.date_of(seen));
    show_pending(c, groups, {of, name}, most);
    return !c.reply.full();
  });
}

// XINFO STREAM key FULL [COUNT count]
void show_in_full(call& c, const stream& s) {
  constexpr int64_t default_count = 10;
  const bool has_count = c.size() == 6 && c.is(4, "count");
  if (!c.is(3, "full") || (c.size() != 4 && !has_count)) return refuse_subcommand_options(c);
  int64_t count = default_count;
  if (has_count && !c.read(5, count)) return;
  const uint64_t most = count == 0 ? INT64_MAX : count < 0 ? default_count : count;
  c.reply.begin(group::map, 9);
  show_history(c, s);
  c.reply.bulk("entries");
  show_entries(c, s, {}, stream_id::greatest(), stream::direction::up, most);
  c.reply.bulk("groups");
  c.reply.begin(group::array, s.readers().size());
  s.readers().walk([&](std::string_view name, consumer_groups::position p) {
    c.reply.begin(group::map, 7);
    show_field(c, "name", name);
    show_position(c, s, p);
    show_pending(c, s.readers(), {name}, most);
    c.reply.bulk("consumers");
    show_all_consumers(c, s.readers(), name, most);
    return !c.reply.full();
  });
}

void xinfo(call& c) {
  if (!is_subcommand(c)) return;
  const auto s = c.open<stream>(c[2]);
  if (!s) return;
  if (!s->exists()) return c.reply.error("ERR no such key");
  if (c.is(1, "groups")) return show_groups(c, *s);
  if (c.is(1, "consumers")) return show_consumers(c, s->readers());
  if (c.size() == 3)
    show_stream(c, *s);
  else
    show_in_full(c, *s);
}

constexpr uint32_t tells_of_stream = reads_stream | in("slow");

constexpr command info_commands[] = {
    {{"xinfo", -2, tells_of_stream, {2, 2}, key_use::read},
     xinfo,
     {.since = 1, .uses_dates = true}},
    {{"xinfo|stream", -3, tells_of_stream, {2, 2}, key_use::read}},
    {{"xinfo|groups", 3, tells_of_stream, {2, 2}, key_use::read}},
    {{"xinfo|consumers", 4, tells_of_stream, {2, 2}, key_use::read}},
};
const registration of_stream_info{info_commands};

}  // namespace

}  // namespace troupe::kv
