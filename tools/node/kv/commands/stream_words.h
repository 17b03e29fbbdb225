// What the commands on streams have in common: ids among the words, entries in replies, and errors.
// Where a function returns false or nothing, the reply is an error, unless it says otherwise.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/stream.h"

namespace troupe::kv {

inline constexpr uint32_t reads_stream = in("stream") | in("read");
inline constexpr uint32_t writes_stream = in("stream") | in("write");

inline constexpr std::string_view not_an_id =
    "ERR Invalid stream ID specified as stream command argument";

// `5-1`, or `5` with this sequence. It leaves the reply alone.
std::optional<stream_id> id_in(std::string_view text, uint64_t sequence = 0);
bool read_id(call& c, size_t i, stream_id& id);
// All words from `first` on.
std::optional<std::vector<stream_id>> read_ids(call& c, size_t first);
// The ends of a range, which may also be `-`, `+`, or an id behind `(` that is left out.
bool read_start(call& c, size_t i, stream_id& id);
bool read_end(call& c, size_t i, stream_id& id);

// Whether the word is short enough for the name of a group or consumer.
bool is_name(call& c, size_t i);
// Whether the second word has a row as a subcommand, which the number of words fits.
bool is_subcommand(call& c);
void refuse_subcommand_options(call& c);

// The stream at the second word, if it has the group that the third one names.
std::optional<stream> open_with_group(call& c);
// The error of that, and the one of subcommands, whose key and group come a word later.
std::string no_key_or_group(std::string_view key, std::string_view name);
void refuse_missing_group(call& c);
// A word as an error shows it.
std::string in_quotes(std::string_view word);

void show_entry(call& c, stream::entry e);
// An array of up to `most` entries.
void show_entries(call& c, const stream& s, stream_id least, stream_id greatest,
                  stream::direction d, uint64_t most);

// Milliseconds. A query may be later than the last batch.
inline uint64_t idle_since(call& c, log_time then) {
  return std::max({c.data().time(), c.ctx.clock, then}).value - then.value;
}

inline stream::counting counting_of(const call& c) {
  return c.ctx.version < version_2 ? stream::counting::with_removed
                                   : stream::counting::without_removed;
}

}  // namespace troupe::kv
