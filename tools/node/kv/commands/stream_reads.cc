// XREAD and XREADGROUP. With nothing to return their reply is nil, and a client with BLOCK waits.
#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "tools/node/kv/commands/stream_words.h"
#include "tools/node/resp/text.h"

namespace troupe::kv {
namespace {

// The memory for a stream among the words, and for an entry that is delivered.
constexpr uint64_t source_bytes = 256, delivery_bytes = 32;

// -- words ----------------------------------------------------------------------------------------

struct stream_read {
  struct source {
    std::string_view key;
    size_t id_at = 0;  // the position of its id among the words
    // `$` is the last id that the stream has now. Nothing: `>`, what the group has not read.
    std::optional<stream_id> after;
  };

  std::vector<source> sources;
  uint64_t most = UINT64_MAX;  // entries of each stream
  size_t group_at = 0;         // the position of the group, before the consumer; 0: XREAD
  bool needs_ack = true;
};

// Steps to the last word of the option.
bool read_read_option(call& c, size_t& i, stream_read& r) {
  const size_t left = c.size() - i - 1;
  const bool is_group = c.is(i, "group") && left >= 2;
  if (c.is(i, "block") && left >= 1) {
    int64_t ms = 0;  // the gateway does the waiting
    if (!c.read(++i, ms, "ERR timeout is not an integer or out of range")) return false;
    if (ms < 0) {
      c.reply.error("ERR timeout is negative");
      return false;
    }
  } else if (c.is(i, "count") && left >= 1) {
    int64_t count = 0;
    if (!c.read(++i, count)) return false;
    r.most = count > 0 ? static_cast<uint64_t>(count) : UINT64_MAX;
  } else if (!is_group && !c.is(i, "noack")) {
    c.reply.error(syntax_error);
    return false;
  } else if (c.name() == "xread") {
    std::string why = is_group ? "ERR The GROUP" : "ERR The NOACK";
    c.reply.error(why += " option is only supported by XREADGROUP. You called XREAD instead.");
    return false;
  } else if (is_group) {
    r.group_at = i + 1;
    i += 2;
  } else {
    r.needs_ack = false;
  }
  return true;
}

// `+` reads the last entry, and is like `$` if there is none.
stream_id before_last_entry(const stream& s) {
  return s.top_id().previous().value_or(s.past().last);
}

bool read_source(call& c, size_t group_at, stream_read::source& from) {
  const auto refuse = [&](std::string_view why) {
    c.reply.error(why);
    return false;
  };
  const auto s = c.open<stream>(from.key);
  if (!s) return false;
  const auto id = c[from.id_at];
  if (group_at == 0) {
    if (id == "$") {
      from.after = s->past().last;
      return true;
    }
    if (id == "+" && c.ctx.version >= version_3) {
      from.after = before_last_entry(*s);
      return true;
    }
    if (id != ">") return read_id(c, from.id_at, from.after.emplace());
    return refuse(
        "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> "
        "<consumer> option.");
  }
  if (!s->readers().find(c[group_at]))
    return refuse(no_key_or_group(from.key, c[group_at]) + " in XREADGROUP with GROUP option");
  if (id == "$")
    return refuse(
        "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of "
        "this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID "
        "would just return an empty result set.");
  // To Redis, the greatest id is another spelling.
  return id == ">" || id_in(id) == stream_id::greatest() ||
         read_id(c, from.id_at, from.after.emplace());
}

// It also checks the types of the keys, and that they have the group. Nothing: the reply is an
// error. It changes no data.
std::optional<stream_read> read_stream_words(call& c) {
  const auto refuse = [&](std::string_view why) {
    c.reply.error(why);
    return std::nullopt;
  };
  stream_read r;
  // The same keys that access control has seen.
  const size_t first = streams_at(c.all()) + 1;
  for (size_t i = 1; i + 1 < first; ++i)
    if (!read_read_option(c, i, r)) return std::nullopt;
  if (first >= c.size()) return refuse(syntax_error);
  if ((c.size() - first) % 2 != 0)
    return refuse(
        "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be "
        "specified.");
  if (c.name() == "xreadgroup" && r.group_at == 0)
    return refuse("ERR Missing GROUP option for XREADGROUP");
  const size_t count = (c.size() - first) / 2;
  c.borrow(count * source_bytes);
  for (size_t i = first; i < first + count; ++i) {
    r.sources.push_back({c[i], i + count, std::nullopt});
    if (!read_source(c, r.group_at, r.sources.back())) return std::nullopt;
  }
  return r;
}

// -- replies --------------------------------------------------------------------------------------

// The first id behind `after`, if the stream has entries from there on.
std::optional<stream_id> start_of_news(const stream& s, stream_id after) {
  return after < s.top_id() ? after.next() : std::nullopt;
}

void begin_stream(call& c, std::string_view key) {
  c.reply.begin(group::key_and_value, 2);
  c.reply.bulk(key);
}

void end_streams(call& c, uint64_t count) {
  if (count == 0)
    c.reply.nil_array();
  else
    c.reply.begin_at(0, group::keyed, count);
}

// `$` stays the id that it was when the client began to wait.
void fix_ids(call& c, const stream_read& r) {
  append_arguments(c.all().first(r.sources.front().id_at), c.ctx.next_ask);
  for (const auto& from : r.sources)
    append_argument(from.after.value_or(stream_id()).text(), c.ctx.next_ask);
}

void xread(call& c) {
  const auto r = read_stream_words(c);
  if (!r) return;
  uint64_t count = 0;
  for (const auto& from : r->sources) {
    const auto s = c.open<stream>(from.key);
    if (!s || !from.after || c.reply.full()) return;
    const auto start = start_of_news(*s, *from.after);
    if (!start) continue;
    begin_stream(c, from.key);
    show_entries(c, *s, *start, stream_id::greatest(), stream::direction::up, r->most);
    ++count;
  }
  end_streams(c, count);
  if (c.ctx.waiting == nullptr) return;
  // A client that waits is answered from the log.
  if (count == 0)
    fix_ids(c, *r);
  else
    c.reply.may_return(c.reply.mark());
}

// -- groups ---------------------------------------------------------------------------------------

// One XREADGROUP. It makes the whole reply before it changes anything, because a reply that is too
// long is an error.
class group_read {
 public:
  group_read(call& c, const stream_read& r)
      : c_(c), r_(r), group_(c[r.group_at]), consumer_(c[r.group_at + 1]) {}

  void run() {
    for (const auto& from : r_.sources) {
      const auto s = c_.open<stream>(from.key);
      if (!s) return;
      if (from.after)
        show_again(from.key, *s, *from.after);
      else
        show_news(from.key, *s);
      if (!c_.reply.may_return(c_.reply.mark())) return;
    }
    end_streams(c_, deliveries_.size());
    if (!c_.reply.may_return(c_.reply.mark())) return;
    for (const delivery& d : deliveries_) keep(d);
  }

 private:
  struct delivery {
    std::string_view key;
    bool is_first = false;
    std::vector<stream_id> ids = {};  // of the entries that are pending afterwards
  };

  void show_news(std::string_view key, const stream& s) {
    const auto kept = s.readers().find(group_).value_or(consumer_groups::position());
    auto& position = positions_.try_emplace(key, kept).first->second;
    const auto start = start_of_news(s, position.last);
    const uint64_t most = start ? allowance(key, s, position.last) : 0;
    if (most == 0) return;
    deliveries_.push_back({key, true});
    begin_stream(c_, key);
    const size_t mark = c_.reply.mark();
    uint64_t count = 0;
    s.walk(*start, stream_id::greatest(), stream::direction::up, [&](stream::entry e) {
      position = s.advanced(position, e.id, counting_of(c_));
      show_entry(c_, e);
      if (r_.needs_ack) note(e.id);
      return ++count < most && !c_.reply.full();
    });
    c_.reply.begin_at(mark, group::array, count);
  }

  // How many entries the client may take: each that waited before it gets one.
  uint64_t allowance(std::string_view key, const stream& s, stream_id last) const {
    const context& ctx = c_.ctx;
    if (!ctx.group) return r_.most;
    const uint64_t unread = s.count_above(last);
    const uint64_t before = ctx.waiting->before(ctx.client, stream::type, {ctx.db, key, group_});
    return std::min(r_.most, unread - std::min(unread, before));
  }

  void show_again(std::string_view key, const stream& s, stream_id after) {
    deliveries_.push_back({key, false});
    begin_stream(c_, key);
    const size_t mark = c_.reply.mark();
    uint64_t count = 0;
    const stream_id start = after.next().value_or(after);
    s.readers().walk_pending({group_, consumer_}, start, [&](consumer_groups::pending p) {
      if (const auto e = s.find(p.id)) {
        show_entry(c_, *e);
        note(p.id);
      } else {
        c_.reply.begin(group::array, 2);
        c_.reply.bulk(p.id.text());
        c_.reply.nil_array();
      }
      return ++count < r_.most && !c_.reply.full();
    });
    c_.reply.begin_at(mark, group::array, count);
  }

  void note(stream_id id) {
    c_.borrow(delivery_bytes);
    deliveries_.back().ids.push_back(id);
  }

  void keep(const delivery& d) {
    auto s = c_.open<stream>(d.key);
    if (!s) return;
    const log_time now = c_.data().time();
    consumer_groups& groups = s->readers();
    if (d.is_first) groups.put(group_, positions_.at(d.key));
    groups.put_consumer(group_, consumer_, now);
    for (const stream_id id : d.ids) {
      const auto old = d.is_first ? std::nullopt : groups.find_pending(group_, id);
      groups.put_pending(group_, {id, consumer_, now, old ? old->deliveries + 1 : 1});
    }
    c_.keep(d.key, *s);
  }

  call& c_;
  const stream_read& r_;
  const std::string_view group_, consumer_;
  std::vector<delivery> deliveries_;
  // By key, so that one that is named twice does not deliver its entries twice.
  std::map<std::string_view, consumer_groups::position> positions_;
};

void xreadgroup(call& c) {
  const auto r = read_stream_words(c);
  if (!r || !is_name(c, r->group_at + 1)) return;
  if (c.ctx.waiting != nullptr && c.ctx.version >= version_2) c.ctx.group = c[r->group_at];
  group_read(c, *r).run();
}

void find_timeout(words args, traits& is) {
  const size_t end = std::min<size_t>(streams_at(args), INT8_MAX);
  for (size_t i = 1; i + 1 < end; i += same_word(args[i], "group") ? 3 : 1)
    if (same_word(args[i], "block")) is.timeout = static_cast<int8_t>(i + 1);
  is.timeout_in_ms = true;
}

constexpr uint32_t may_wait = in("slow") | in("blocking");

// Consumers must be able to drain a full store.
constexpr command read_commands[] = {
    {{"xread", -4, reads_stream | may_wait, {.streams = true}, key_use::read},
     xread,
     {.since = 1, .refine = find_timeout}},
    {{"xreadgroup", -7, writes_stream | may_wait, {.streams = true}, key_use::read},
     xreadgroup,
     {.since = 1, .returns_values = true, .frees = true, .refine = find_timeout}},
};
const registration of_stream_reads{read_commands};

}  // namespace

}  // namespace troupe::kv
