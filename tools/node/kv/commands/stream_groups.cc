// XGROUP: the groups of a stream, and their consumers. The words are a subcommand, key and group.
#include "tools/node/kv/commands/stream_words.h"

namespace troupe::kv {
namespace {

struct group_options {
  bool may_create = false;
  int64_t entries_read = consumer_groups::position::unknown;
};

bool read_group_options(call& c, group_options& o) {
  for (size_t i = 5; i < c.size(); ++i) {
    if (c.is(1, "create") && c.is(i, "mkstream")) {
      o.may_create = true;
    } else if (c.is(i, "entriesread") && i + 1 < c.size()) {
      if (!c.read(++i, o.entries_read)) return false;
      if (o.entries_read < consumer_groups::position::unknown) {
        c.reply.error("ERR value for ENTRIESREAD must be positive or -1");
        return false;
      }
    } else {
      refuse_subcommand_options(c);
      return false;
    }
  }
  return true;
}

// Each subcommand returns whether it has changed the stream.

bool create_group(call& c, stream& s, const group_options& o) {
  if (c.size() > 8) {
    refuse_subcommand_options(c);
    return false;
  }
  stream_id last = s.past().last;
  if ((c[4] != "$" && !read_id(c, 4, last)) || !is_name(c, 3)) return false;
  if (s.readers().find(c[3])) {
    c.reply.error("BUSYGROUP Consumer Group name already exists");
    return false;
  }
  if (!s.exists()) s.set_past({});
  s.readers().put(c[3], {last, o.entries_read});
  c.reply.ok();
  return true;
}

bool move_group(call& c, stream& s, const group_options& o) {
  if (c.size() > 7) {
    refuse_subcommand_options(c);
    return false;
  }
  stream_id last = s.past().last;
  if (c[4].starts_with('(')) {
    c.reply.error(not_an_id);
    return false;
  }
  if (c[4] != "$" && !read_start(c, 4, last)) return false;
  s.readers().put(c[3], {last, o.entries_read});
  c.reply.ok();
  return true;
}

bool destroy_group(call& c, stream& s) {
  const bool was_there = s.readers().erase(c[3]);
  c.reply.integer(was_there ? 1 : 0);
  return was_there;
}

bool create_consumer(call& c, stream& s) {
  if (!is_name(c, 4)) return false;
  if (s.readers().has_consumer(c[3], c[4])) {
    c.reply.integer(0);
    return false;
  }
  s.readers().put_consumer(c[3], c[4], c.data().time());
  c.reply.integer(1);
  return true;
}

bool delete_consumer(call& c, stream& s) {
  const bool was_there = s.readers().has_consumer(c[3], c[4]);
  c.reply.count(s.readers().erase_consumer(c[3], c[4]));
  return was_there;
}

bool change_group(call& c, stream& s, const group_options& o) {
  if (c.is(1, "create")) return create_group(c, s, o);
  if (c.is(1, "destroy")) return destroy_group(c, s);
  if (!s.readers().find(c[3])) {
    refuse_missing_group(c);
    return false;
  }
  if (c.is(1, "setid")) return move_group(c, s, o);
  return c.is(1, "createconsumer") ? create_consumer(c, s) : delete_consumer(c, s);
}

void xgroup(call& c) {
  group_options o;
  if (!is_subcommand(c) || !read_group_options(c, o)) return;
  auto s = c.open<stream>(c[2]);
  if (!s) return;
  if (!s->exists() && !o.may_create)
    return c.reply.error(
        "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to "
        "use the MKSTREAM option to create an empty stream automatically.");
  if (change_group(c, *s, o)) c.keep(c[2], *s);
}

constexpr uint32_t changes_group = writes_stream | in("slow");

constexpr command group_commands[] = {
    {{"xgroup", -2, changes_group, {2, 2}, key_use::write}, xgroup, {.since = 1}},
    {{"xgroup|create", -5, changes_group, {2, 2}, key_use::write}},
    {{"xgroup|setid", -5, changes_group, {2, 2}, key_use::write}},
    {{"xgroup|destroy", 4, changes_group, {2, 2}, key_use::write}},
    {{"xgroup|createconsumer", 5, changes_group, {2, 2}, key_use::write}},
    {{"xgroup|delconsumer", 5, changes_group, {2, 2}, key_use::write}},
};
const registration of_stream_groups{group_commands};

}  // namespace

}  // namespace troupe::kv
