#include "tools/node/kv/engine/call.h"

#include <algorithm>
#include <bit>

#include <xxhash.h>

#include "absl/cleanup/cleanup.h"
#include "tools/node/kv/engine/databases.h"
#include "tools/node/kv/engine/notifications.h"
#include "tools/node/kv/types/dictionary.h"
#include "tools/node/kv/types/glob.h"
#include "tools/node/kv/types/numbers.h"
#include "tools/node/resp/text.h"

namespace troupe::kv {

uint64_t rng::below(uint64_t bound) {
  const uint64_t draw = ++drawn_;
  return XXH3_64bits_withSeed(&draw, sizeof draw, seed_) % bound;
}

void execute(context& c, const invocation& i, reply_builder& reply) {
  call now(c, i, reply);
  const auto fits = [&](std::string_view word) { return word.size() <= max_key_bytes; };
  const auto key_fits = [&](size_t at, key_use) { return fits(i.args[at]); };
  const bool has_newer_options = c.version.value < i.what->takes_words_since(i.args.size());
  if (!i.what->fits(i.args.size()) || has_newer_options) return now.wrong_number();
  if (!std::ranges::all_of(i.args, fits) && !each_key(*i.what, i.args, key_fits))
    return reply.error(key_too_long);
  std::optional<selected_database> selected;
  // A command may run others; only its own event counts.
  const bool is_outermost = !c.data->selected();
  if (c.version >= version_1) selected.emplace(*c.data, c.db);
  if (c.notifications != 0 && is_outermost) {
    std::vector<key_change> journal;
    c.data->record_in(&journal);
    const absl::Cleanup end = [&c] { c.data->record_in(nullptr); };
    i.what->run.in_machine(now);
    notify_changes(c, i, now.events, journal);
  } else {
    i.what->run.in_machine(now);
  }
  c.data->costs().end_command();
}

bool call::is(size_t i, std::string_view option) const { return same_word(words_[i], option); }

bool call::read_flag(size_t i,
                     std::initializer_list<std::pair<std::string_view, bool*>> flags) const {
  for (const auto& [option, flag] : flags)
    if (is(i, option)) return *flag = true;
  return false;
}

bool call::read(size_t i, int64_t& n, std::string_view error, int64_t least) {
  if (parse_integer(words_[i], n) && n >= least) return true;
  reply.error(error);
  return false;
}

bool call::read(size_t i, double& n, std::string_view error) {
  if (parse_number(words_[i], n)) return true;
  reply.error(error);
  return false;
}

bool call::is_timeout(size_t i) {
  extended seconds;
  if (!parse_number(words_[i], seconds)) {
    reply.error("ERR timeout is not a float or out of range");
    return false;
  }
  // Redis counts whole milliseconds in 64 bits, where too many of them become negative.
  if (in_milliseconds(seconds)) return true;
  reply.error("ERR timeout is negative");
  return false;
}

bool call::are_names(size_t first, size_t step) {
  for (size_t i = first; i < words_.size(); i += step)
    if (!is_name(words_[i])) return false;
  return true;
}

bool call::is_name(std::string_view word) {
  if (word.size() <= dictionary::max_name_bytes) return true;
  reply.error("ERR a field or member is longer than 65536 bytes");
  return false;
}

std::optional<call::string_value> call::open_string(std::string_view key, size_t first,
                                                    size_t most) {
  const auto found = find(key);
  if (!found) return string_value();
  if (found->type != value_type::string) {
    reply.error(wrong_type);
    return std::nullopt;
  }
  first = std::min(first, found->size);
  return string_value{true, found->size,
                      data().read(*found, first, std::min(most, found->size - first))};
}

void call::write_part(std::string_view key, bool exists, size_t size, size_t first,
                      std::string_view part) {
  const size_t inside = std::min(part.size(), size - std::min(first, size));
  if (inside > 0) data().overwrite(key, first, part.substr(0, inside));
  if (inside == part.size()) return;
  std::string tail;
  tail.reserve(first + part.size() - size);
  tail.resize(std::max(first, size) - size);
  tail += part.substr(inside);
  if (exists)
    data().append(key, tail);
  else
    data().put(key, tail);
}

void call::keep_string(std::string_view key, std::string_view bytes) {
  const auto old = find(key);
  data().put(key, bytes, old ? old->expires : log_time());
}

log_time call::time_of_date(int64_t date) const {
  if (__builtin_add_overflow(date, ctx.time_offset, &date))
    date = std::numeric_limits<int64_t>::max();
  return log_time(static_cast<uint64_t>(std::max<int64_t>(1, date)));
}

uint64_t call::date_of(log_time time) const {
  return time.value - std::min(time.value, static_cast<uint64_t>(ctx.time_offset));
}

uint64_t call::scan(uint64_t cursor, uint64_t count, std::optional<std::string_view> pattern,
                    absl::FunctionRef<void(std::string_view key)> visit,
                    absl::FunctionRef<bool()> go_on) {
  // A store on disk looks through its unwritten changes first.
  charge(50'000);
  const auto selected = data().selected();
  const auto visit_matching = [&](std::string_view key) {
    data().costs().charge_access(key.size());
    if (selected && space_of(key) != selected->space) return;
    if (selected) key = without_prefix(key);
    if (!pattern || matches(*pattern, key)) visit(key);
  };
  return data().scan(cursor, count, visit_matching, go_on);
}

bool call::matches(std::string_view pattern, std::string_view text) {
  uint64_t steps = 0;
  const bool found = glob_match(pattern, text, steps);
  charge(2 * steps);
  return found;
}

void call::charge_sort(uint64_t count, uint64_t bytes) {
  charge((20 * count + bytes / 16) * std::bit_width(count));
}

void call::wrong_number() {
  reply.error("ERR wrong number of arguments for '" + std::string(name_) + "' command");
}

}  // namespace troupe::kv
