// The reply of one command, in the form of resp/writer.h. Its memory serves for many.
//
// One thread at a time.
#pragma once

#include <string>
#include <string_view>

#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/format/errors.h"
#include "tools/node/resp/writer.h"

namespace troupe::kv {

using resp::group;

inline constexpr std::string_view not_an_integer = "ERR value is not an integer or out of range";
inline constexpr std::string_view not_a_float = "ERR value is not a valid float";
inline constexpr std::string_view not_positive = "ERR value is out of range, must be positive";
inline constexpr std::string_view no_such_database = "ERR DB index is out of range";
inline constexpr std::string_view syntax_error = "ERR syntax error";
inline constexpr std::string_view wrong_type =
    "WRONGTYPE Operation against a key holding the wrong kind of value";
inline constexpr std::string_view value_too_long =
    "ERR string exceeds maximum allowed size (33554432 bytes)";

// A query whose reply would be longer is refused (MGET) or stops early (SCAN).
inline constexpr size_t max_reply_bytes = 64 << 20;

// A page of SCAN or its kin ends when it has so many bytes or entries. More would hold up the apply
// queue. Larger scratch buffers are freed.
inline constexpr size_t page_bytes = 1 << 20;
inline constexpr int64_t max_page_entries = 100'000;

class reply_builder {
 public:
  struct bounds {
    size_t reply = max_reply_bytes;
    size_t returned = max_old_value_bytes;  // of the values that a write returns
  };

  // Empties it.
  void begin_reply(bounds b) {
    bounds_ = b;
    status_ = errc::none;
    if (text_.capacity() > 2 * page_bytes)
      std::string().swap(text_);
    else
      text_.clear();
  }
  std::string_view bytes() const { return text_; }
  errc status() const { return status_; }
  bool is_nil() const { return text_ == resp::nil_reply || text_ == resp::nil_array_reply; }

  // -- each of these adds to it -------------------------------------------------------------------

  void ok() { text_ += resp::ok_reply; }
  void word(std::string_view text) { text_.append("+").append(text).append("\r\n"); }
  void integer(int64_t n) { resp::append_integer(text_, n); }
  void count(uint64_t n) { integer(static_cast<int64_t>(n)); }
  void bulk(std::string_view bytes) {
    if (!full()) resp::append_bulk(text_, bytes);
  }
  void number(double n) { resp::append_double(text_, n); }
  void nil() { text_ += resp::nil_reply; }
  void nil_array() { text_ += resp::nil_array_reply; }
  void begin(group g, uint64_t count) { resp::append_group(text_, g, count); }
  // For a group whose number of elements is known at the end: it has all that was added since the
  // reply had `mark` bytes.
  size_t mark() const { return text_.size(); }
  void begin_at(size_t mark, group g, uint64_t count) {
    std::string line;
    resp::append_group(line, g, count);
    insert(mark, line);
  }
  // Makes all `found` elements so far the second of the `parts` of an array, behind the cursor.
  void begin_page(uint64_t parts, std::string_view cursor, uint64_t found) {
    std::string head;
    resp::append_array(head, parts);
    resp::append_bulk(head, cursor);
    resp::append_array(head, found);
    insert(0, head);
  }
  void insert(size_t mark, std::string_view replies) { text_.insert(mark, replies); }
  void array_of(frames_view replies) { resp::append_replies(text_, replies); }
  void append(std::string_view replies) { text_ += replies; }

  // -- each of these is the whole reply -----------------------------------------------------------

  void error(std::string_view why) { error({errc::invalid, why}); }
  void error(const refusal& why) {
    text_.clear();
    resp::append_error(text_, why.text);
    status_ = why.code;
  }
  void too_long() { error(most() == max_reply_bytes ? reply_too_long : too_long_in_log); }
  // One that was made earlier.
  void repeat(std::string_view reply) {
    text_ = reply;
    status_ = error_in(reply);
  }

  // -- bounds -------------------------------------------------------------------------------------

  // Whether the reply is too long: then it will be an error, and what is added is ignored.
  bool full() const { return text_.size() > most(); }
  size_t most() const { return bounds_.reply; }
  // For a write that is about to return so many bytes of values. Every node makes that reply and a
  // session keeps it, so it is short. False: the reply is an error, and nothing may happen.
  bool may_return(size_t bytes) {
    if (bytes <= bounds_.returned) return true;
    error(bounds_.returned < most() ? too_long_to_return : result_too_long);
    return false;
  }
  // The same for the old value of a string.
  bool may_return_old(size_t bytes) {
    return bytes <= bounds_.returned || (error(old_value_too_long), false);
  }

 private:
  std::string text_;
  errc status_ = errc::none;
  bounds bounds_;
};

}  // namespace troupe::kv
