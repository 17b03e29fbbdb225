#include "tools/node/kv/commands/stream_words.h"

#include <charconv>

namespace troupe::kv {
namespace {

bool parse_digits(std::string_view text, uint64_t& n) {
  const auto [end, problem] = std::from_chars(text.begin(), text.end(), n);
  return problem == std::errc() && end == text.end();
}

bool read_bound(call& c, size_t i, bool is_start, stream_id& id) {
  if (c[i] == "-" || c[i] == "+") {
    id = c[i] == "-" ? stream_id() : stream_id::greatest();
    return true;
  }
  const bool left_out = c[i].starts_with('(');
  auto bound = id_in(c[i].substr(left_out ? 1 : 0), is_start ? 0 : UINT64_MAX);
  if (!bound) {
    c.reply.error(not_an_id);
    return false;
  }
  if (left_out) bound = is_start ? bound->next() : bound->previous();
  if (bound) {
    id = *bound;
    return true;
  }
  c.reply.error(is_start ? "ERR invalid start ID for the interval"
                         : "ERR invalid end ID for the interval");
  return false;
}

std::string about_subcommand(call& c, std::string_view problem) {
  std::string name(c.name());
  for (char& letter : name) letter = static_cast<char>(letter - 'a' + 'A');
  return std::string(problem) + in_quotes(c[1]) + ". Try " + name + " HELP.";
}

}  // namespace

// -- words ----------------------------------------------------------------------------------------

std::optional<stream_id> id_in(std::string_view text, uint64_t sequence) {
  if (constexpr size_t longest = 127; text.size() > longest) return std::nullopt;
  const size_t dash = text.find('-');
  stream_id id{0, sequence};
  const bool valid =
      parse_digits(text.substr(0, dash), id.ms) &&
      (dash == std::string_view::npos || parse_digits(text.substr(dash + 1), id.sequence));
  return valid ? std::optional(id) : std::nullopt;
}

bool read_id(call& c, size_t i, stream_id& id) {
  const auto found = id_in(c[i]);
  if (!found) {
    c.reply.error(not_an_id);
    return false;
  }
  id = *found;
  return true;
}

std::optional<std::vector<stream_id>> read_ids(call& c, size_t first) {
  c.borrow(stream_id::key_bytes * (c.size() - first));
  std::vector<stream_id> ids(c.size() - first);
  for (size_t i = first; i < c.size(); ++i)
    if (!read_id(c, i, ids[i - first])) return std::nullopt;
  return ids;
}

bool read_start(call& c, size_t i, stream_id& id) { return read_bound(c, i, true, id); }
bool read_end(call& c, size_t i, stream_id& id) { return read_bound(c, i, false, id); }

bool is_name(call& c, size_t i) {
  if (c[i].size() <= max_key_bytes) return true;
  c.reply.error("ERR the name of a group or consumer is longer than 65536 bytes");
  return false;
}

bool is_subcommand(call& c) {
  const command* row = find_command(c[1], c.name());
  if (row == nullptr) {
    c.reply.error(about_subcommand(c, "ERR unknown subcommand "));
    return false;
  }
  if (row->fits(c.size())) return true;
  c.reply.error("ERR wrong number of arguments for " + in_quotes(row->name) + " command");
  return false;
}

void refuse_subcommand_options(call& c) {
  c.reply.error(about_subcommand(c, "ERR unknown subcommand or wrong number of arguments for "));
}

// -- groups ---------------------------------------------------------------------------------------

std::optional<stream> open_with_group(call& c) {
  auto s = c.open<stream>(c[1]);
  if (!s || s->readers().find(c[2])) return s;
  c.reply.error(no_key_or_group(c[1], c[2]));
  return std::nullopt;
}

std::string no_key_or_group(std::string_view key, std::string_view name) {
  return "NOGROUP No such key " + in_quotes(key) + " or consumer group " + in_quotes(name);
}

void refuse_missing_group(call& c) {
  c.reply.error("NOGROUP No such consumer group " + in_quotes(c[3]) + " for key name " +
                in_quotes(c[2]));
}

// A session keeps the error, so it is short.
std::string in_quotes(std::string_view word) {
  return "'" + std::string(word.substr(0, 128)) + "'";
}

// -- replies --------------------------------------------------------------------------------------

void show_entry(call& c, stream::entry e) {
  uint64_t count = 0;
  std::string_view word;
  for (arguments rest = e.fields; rest.next(word);) ++count;
  c.charge(100 + 30 * count);
  c.reply.begin(group::array, 2);
  c.reply.bulk(e.id.text());
  c.reply.begin(group::array, count);
  while (e.fields.next(word)) c.reply.bulk(word);
}

void show_entries(call& c, const stream& s, stream_id least, stream_id greatest,
                  stream::direction d, uint64_t most) {
  const size_t mark = c.reply.mark();
  uint64_t count = 0;
  s.walk(least, greatest, d, [&](stream::entry e) {
    show_entry(c, e);
    return ++count < most && !c.reply.full();
  });
  c.reply.begin_at(mark, group::array, count);
}

}  // namespace troupe::kv
