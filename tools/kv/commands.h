// What the key-value machine's commands do, on any store.
//
// command.h encodes commands and queries. A result is the bytes of a RESP2 reply, errors included.
// Bytes that cannot be parsed get `-ERR …` and change nothing. Deterministic: results and state
// depend on the commands alone, and are the same on every store.
//
// A query in a transaction or a pipeline is answered with the state that the commands before it
// have reached. Every node makes that answer, and its length decides how far they get.
//
// One thread at a time.
#pragma once

#include <string>

#include "actors/machine.h"
#include "proto/frames.h"
#include "tools/kv/busiest.h"
#include "tools/kv/call.h"
#include "tools/kv/command.h"
#include "tools/kv/functions.h"
#include "tools/kv/lines.h"
#include "tools/kv/reply_text.h"
#include "tools/kv/sessions.h"
#include "tools/kv/store.h"
#include "tools/kv/strings.h"

namespace troupe::kv {

class commands {
 public:
  // `known` and `waiting` are not part of `data`, because FLUSHALL, too, must happen only once, and
  // sends nobody away. All must outlive this object.
  commands(store& data, sessions& known, lines& waiting)
      : data_(data), sessions_(known), lines_(waiting) {}

  // Each runs one command or one question and adds one result. `at`: the command's log entry.
  void apply(log_index at, std::string_view bytes, frames& results);
  void query(std::string_view question, frames& results);

  // troupe::machine describes these.
  void set_time(log_time now);
  log_time due() const;
  void set_clock(log_time now) { clock_ = now; }
  troupe::machine::operations counts() const { return {writes_, reads_, data_.size()}; }

 private:
  // Each returns a reply that is valid until the next one.
  std::string_view execute_once(command& c);
  std::string_view execute(command& c);
  std::string_view run_part(const command& whole, command& part, size_t room);
  std::string_view pipeline(command& c);
  std::string_view del(command& c);
  std::string_view transact(command& c);
  std::string_view run_function(command& c);
  std::string_view wait(uint64_t client, const function& f, words command, std::string_view reply);
  void invite();
  log_time due_in_data() const;

  std::string_view answer(command& c);
  std::string_view exists(command& c);
  std::string_view type(command& c);
  std::string_view scan(command& c);
  std::string_view fingerprints(command& c);
  std::string_view guarded(command& c);
  std::string_view time();
  std::string_view tell_busiest(command& c);

  store& data_;
  sessions& sessions_;
  lines& lines_;
  reply_text reply_;
  strings strings_{data_, reply_};
  std::string page_;  // SCAN's keys, before their number is known
  log_time clock_;    // for queries that come from outside
  log_index now_;     // the log entry that is applied
  call::chance luck_;
  busiest busiest_;
  uint64_t writes_ = 0, reads_ = 0;  // that clients sent; the reads inside commands only
};

}  // namespace troupe::kv
