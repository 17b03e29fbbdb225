// Runs a command, and shows its function the context, the words and the reply.
//
//   void hset(call& c) {
//     if (c.size() % 2 != 0) return c.wrong_number();
//     auto fields = c.open<hash>(c[1]);
//     if (!fields) return;                       // the reply is an error
//     …
//     c.keep(c[1], *fields);
//     c.reply.integer(added);
//   }
//
// No error may come between the first change and keep(). The database charges for each access. A
// function charges by itself for other work, and borrows for memory, that grows with the data.
//
// One thread at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "tools/node/kv/engine/context.h"
#include "tools/node/kv/engine/registry.h"
#include "tools/node/kv/engine/reply_builder.h"
#include "tools/node/kv/store/collection.h"

namespace troupe::kv {

// The one way to run a command. `reply` is empty. Throws budget_exceeded.
void execute(context& c, const invocation& i, reply_builder& reply);

class call {
 public:
  call(context& c, const invocation& i, reply_builder& to)
      : ctx(c), reply(to), name_(i.what->name), words_(i.args), is_read_(!i.what->writes()) {}

  context& ctx;
  reply_builder& reply;
  // Keyspace events of the first key that the command names itself. They must outlive it.
  std::vector<std::string_view> events;

  // -- words --------------------------------------------------------------------------------------

  std::string_view name() const { return name_; }
  size_t size() const { return words_.size(); }
  std::string_view operator[](size_t i) const { return words_[i]; }
  words all() const { return words_; }
  // Whether the word is this option, in any case.
  bool is(size_t i, std::string_view option) const;
  // The same for several options, and sets the flag of the one that it is.
  bool read_flag(size_t i, std::initializer_list<std::pair<std::string_view, bool*>> flags) const;
  // These return false, and the reply is `error`, if the word is something else.
  bool read(size_t i, int64_t& n, std::string_view error = not_an_integer,
            int64_t least = std::numeric_limits<int64_t>::min());
  bool read(size_t i, double& n, std::string_view error = not_a_float);
  template <class Value>
  bool read_one_of(size_t i, Value& value,
                   std::initializer_list<std::pair<std::string_view, Value>> choices,
                   std::string_view error = syntax_error);
  void wrong_number();
  // As read(), for the seconds that a client waits at most; 0: without an end.
  bool is_timeout(size_t i);
  // The same for names of fields and members that are too long, in each `step`th word.
  bool are_names(size_t first, size_t step = 1);
  bool is_name(std::string_view word);

  // -- data ---------------------------------------------------------------------------------------

  database& data() { return *ctx.data; }
  std::optional<database::value> find(std::string_view key) {
    auto found = data().find(key);
    if (is_read_) ++(found ? ctx.hits : ctx.misses);
    return found;
  }
  log_index now() const { return ctx.index; }
  // The collection at a key, which has no entries if there is no such key. Nothing if the key has
  // another type; the reply is the error then. To a client that stands in line there, it is as if
  // there were no such key.
  template <class Collection>
  std::optional<Collection> open(std::string_view key);
  // How many entries the client may take: those who waited before it get theirs.
  template <class Collection>
  uint64_t free(std::string_view key, const Collection& c) const {
    const uint64_t size = c.size();
    if (ctx.waiting == nullptr || size == 0) return size;
    return size - std::min(size, ctx.waiting->before(ctx.client, Collection::type, {ctx.db, key}));
  }
  // Without entries, the key is removed.
  template <class Collection>
  void keep(std::string_view key, const Collection& c);
  // Replaces what is at the key, whatever its type, and when it expires.
  template <class Collection>
  void put(std::string_view key, const Collection& c);
  // A new collection.
  template <class Collection>
  Collection make();
  // As open() and keep() for strings. What is read is the whole string, or a part of it.
  struct string_value {
    bool exists = false;
    size_t size = 0;
    std::string_view bytes;  // valid until the next call for any data
  };
  std::optional<string_value> open_string(std::string_view key, size_t first = 0,
                                          size_t most = std::string_view::npos);
  // Writes some bytes of a string that has `size`, and becomes as long as it must.
  void write_part(std::string_view key, bool exists, size_t size, size_t first,
                  std::string_view part);
  void keep_string(std::string_view key, std::string_view bytes);
  // A client's date in milliseconds as a time of the log, and back.
  log_time time_of_date(int64_t date) const;
  uint64_t date_of(log_time time) const;
  // Below `below`.
  uint64_t random(uint64_t below) { return ctx.random.below(below); }

  // As database::scan, with the keys that match the pattern, if there is one.
  uint64_t scan(uint64_t cursor, uint64_t count, std::optional<std::string_view> pattern,
                absl::FunctionRef<void(std::string_view key)> visit,
                absl::FunctionRef<bool()> go_on);
  bool matches(std::string_view pattern, std::string_view text);

  // -- budget (meter.h) ---------------------------------------------------------------------------

  void charge(uint64_t work) { data().costs().charge(work); }
  void borrow(uint64_t bytes) { data().costs().borrow(bytes); }
  // For sorting so many things, with so many bytes together.
  void charge_sort(uint64_t count, uint64_t bytes);

 private:
  const std::string_view name_;
  const words words_;
  const bool is_read_;
};

template <class Value>
bool call::read_one_of(size_t i, Value& value,
                       std::initializer_list<std::pair<std::string_view, Value>> choices,
                       std::string_view error) {
  for (const auto& [option, meaning] : choices)
    if (is(i, option)) {
      value = meaning;
      return true;
    }
  reply.error(error);
  return false;
}

template <class Collection>
std::optional<Collection> call::open(std::string_view key) {
  const auto found = find(key);
  const bool other = found && found->type != Collection::type;
  if (other &&
      (ctx.waiting == nullptr || !ctx.waiting->has(ctx.client, Collection::type, {ctx.db, key}))) {
    reply.error(wrong_type);
    return std::nullopt;
  }
  auto roots = found && !other ? roots_of(data().read(*found)) : std::string_view();
  return std::optional<Collection>(std::in_place, data().collections(), roots);
}

template <class Collection>
void call::keep(std::string_view key, const Collection& c) {
  constexpr size_t most_kept = 8 << 10;
  std::string& bytes = ctx.scratch;
  bytes.clear();
  if (c.size() > 0) c.append_to(bytes += new_collection(now()));
  const absl::Cleanup shrink = [&bytes] {
    if (bytes.capacity() > most_kept) std::string().swap(bytes);
  };
  data().update(key, Collection::type, bytes);
}

template <class Collection>
void call::put(std::string_view key, const Collection& c) {
  data().erase(key);
  keep(key, c);
}

template <class Collection>
Collection call::make() {
  std::string_view none;
  return {data().collections(), none};
}

}  // namespace troupe::kv
