// One command of a client as its function sees it: its words, the data, and the reply that it
// writes.
//
//   void hset(call& c) {
//     if (c.size() % 2 != 0) return c.wrong_number();
//     auto fields = c.open<hash>(c[1]);
//     if (!fields) return;                       // the reply is an error
//     …
//     c.keep(c[1], *fields);
//     c.integer(added);
//   }
//
// Nothing may fail between the first change and keep(). A function depends on nothing else than the
// call, so that all nodes do the same.
//
// One thread at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include "tools/kv/collection.h"
#include "tools/kv/command.h"
#include "tools/kv/description.h"
#include "tools/kv/lines.h"
#include "tools/kv/reply_text.h"
#include "tools/kv/store.h"

namespace troupe::kv {

inline constexpr std::string_view not_a_float = "ERR value is not a valid float";
inline constexpr std::string_view not_positive = "ERR value is out of range, must be positive";

class call {
 public:
  // Where random numbers come from: the log entry, so that all nodes draw the same.
  struct chance {
    uint64_t seed = 0;
    uint64_t drawn = 0;
  };

  // The reply is empty at first.
  call(words command, store& data, log_index now, chance& luck, reply_text& reply)
      : words_(command), data_(data), now_(now), luck_(luck), reply_(reply) {}
  // A write may return values of any length.
  void allow_long_reply() { most_returned_ = reply_.most; }
  // The client waits if it gets nothing.
  void stand_in(const lines& all, uint64_t client) {
    lines_ = &all;
    client_ = client;
  }

  // -- words --------------------------------------------------------------------------------------

  size_t size() const { return words_.size(); }
  std::string_view operator[](size_t i) const { return words_[i]; }
  words all() const { return words_; }
  // Whether the word is this option, in any case.
  bool is(size_t i, std::string_view option) const;
  // These return false, and the reply is `error`, if the word is something else.
  bool read(size_t i, int64_t& n, std::string_view error = not_an_integer,
            int64_t least = std::numeric_limits<int64_t>::min());
  bool read(size_t i, double& n, std::string_view error = not_a_float);
  // The same for the seconds that a client waits at most; 0: without an end.
  bool is_timeout(size_t i);
  // The same for names of fields and members that are too long, in each `step`th word.
  bool are_names(size_t first, size_t step = 1);

  // -- data ---------------------------------------------------------------------------------------

  store& data() { return data_; }
  log_index now() const { return now_; }
  // The collection at a key, which has no entries if there is no such key. Nothing if the key has
  // another type; the reply is the error then. To a client that stands in line there, it is as if
  // there were no such key.
  template <class Collection>
  std::optional<Collection> open(std::string_view key);
  // How many entries the client may take: those who waited before it get theirs.
  template <class Collection>
  uint64_t free(std::string_view key, const Collection& c) const {
    const uint64_t size = c.size();
    if (lines_ == nullptr || size == 0) return size;
    return size - std::min(size, lines_->before(client_, Collection::type, key));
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
  void keep_string(std::string_view key, std::string_view bytes);
  // Below `below`.
  uint64_t random(uint64_t below);

  // -- reply: each of these adds to it ------------------------------------------------------------

  void ok() { reply_.text += ok_reply; }
  void integer(int64_t n) { append_integer(reply_.text, n); }
  void bulk(std::string_view bytes);
  void number(double n) { append_double(reply_.text, n); }
  void nil() { reply_.text += nil_reply; }
  void nil_array() { reply_.text += nil_array_reply; }
  void begin(group g, uint64_t count) { append_group(reply_.text, g, count); }
  // For a group whose number of elements is known at the end: it has all that was added since the
  // reply had `mark` bytes.
  size_t mark() const { return reply_.text.size(); }
  void begin_at(size_t mark, group g, uint64_t count);
  void insert(size_t mark, std::string_view replies) { reply_.text.insert(mark, replies); }
  // Whether the reply is too long: then it will be an error, and what is added is ignored.
  bool full() const { return reply_.text.size() > reply_.most; }
  size_t most() const { return reply_.most; }

  // The whole reply.
  void error(std::string_view why) { reply_.error(why); }
  void wrong_number();
  // For a write that is about to return so many bytes of values. Every node makes that reply and a
  // session keeps it, so it is short. False: the reply is an error, and nothing may happen.
  bool may_return(size_t bytes);

 private:
  const words words_;
  store& data_;
  const log_index now_;
  chance& luck_;
  const lines* lines_ = nullptr;
  uint64_t client_ = 0;  // in lines_
  reply_text& reply_;
  size_t most_returned_ = reply_.most_returned;
};

template <class Collection>
std::optional<Collection> call::open(std::string_view key) {
  const auto found = data_.find(key);
  const bool other = found && found->type != Collection::type;
  if (other && (lines_ == nullptr || !lines_->has(client_, Collection::type, key)))
    return error(wrong_type), std::nullopt;
  auto roots = found && !other ? roots_of(data_.read(*found)) : std::string_view();
  return std::optional<Collection>(std::in_place, data_.collections(), roots);
}

template <class Collection>
void call::keep(std::string_view key, const Collection& c) {
  std::string bytes;
  if (c.size() > 0) c.append_to(bytes = new_collection(now_));
  data_.update(key, Collection::type, bytes);
}

template <class Collection>
void call::put(std::string_view key, const Collection& c) {
  data_.erase(key);
  keep(key, c);
}

template <class Collection>
Collection call::make() {
  std::string_view none;
  return {data_.collections(), none};
}

}  // namespace troupe::kv
