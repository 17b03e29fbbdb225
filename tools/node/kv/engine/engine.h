// Applies the entries of entry.h to any store: commands, and what surrounds them: sessions,
// transactions, pipelines and clients that wait.
//
// A result is the bytes of a reply, errors included. Bytes that cannot be parsed get `-ERR …` and
// change nothing. Results and state depend on the entries alone, and are the same on every store.
//
// One thread at a time.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/machine.h"
#include "proto/frames.h"
#include "tools/node/kv/engine/busiest.h"
#include "tools/node/kv/engine/executor.h"
#include "tools/node/kv/engine/opcodes.h"
#include "tools/node/kv/engine/services.h"
#include "tools/node/kv/engine/state.h"
#include "tools/node/kv/engine/stream_readers.h"

namespace troupe::kv {

class engine {
 public:
  // `data` and `state` outlive this object. `gauge` may be null.
  engine(store& data, engine_state& state, std::shared_ptr<memory_gauge> gauge, services with);

  // Each runs one entry or one question and adds one result. `at`: the entry's index.
  void apply(log_index at, std::string_view bytes, frames& results);
  void query(std::string_view question, frames& results);
  // Updates the gauge.
  void show();
  // The state was replaced.
  void on_restored();

  // troupe::machine describes these.
  void set_version(machine_version now) { context_.version = now; }
  void evaluate(troupe::machine::moment now, frames_view entries, frames& replacements);
  void set_time(log_time now);
  log_time due() const;
  // Whether parts of deleted collections or databases wait for their removal, which is then due.
  bool has_garbage() const { return executor_.has_garbage(); }
  void set_clock(log_time now) { clock_ = now; }
  troupe::machine::operations counts() const {
    return {writes_, reads_, data_.size() - data_.hidden_keys()};
  }
  const stream_readers& readers() const { return readers_; }

 private:
  using bounds = reply_builder::bounds;

  // Each of these leaves its reply in reply_.
  void run_once(const entry& e, bounds b);
  void run(const entry& e, bounds b);
  void run_command(const entry& e);
  void run_part(const entry& whole, std::string_view bytes, size_t room, bool& writes);
  void repeat_effects(entry e);
  void answer_script(const entry& e);
  void tell_keyspace();
  void transact(entry e);
  void pipeline(entry e);
  void watch(entry e);
  void tell_busiest(entry e);

  bool is_too_new(const entry& e) const;
  void wait(uint64_t client, const invocation& i);
  void leave(uint64_t client);
  void note_keys(const entry& e, const invocation& i);
  void invite();
  void listen();
  void pass_on_messages();

  store& data_;
  engine_state& state_;
  const std::shared_ptr<memory_gauge> gauge_;
  const services with_;
  context context_{.subscribed = &state_.subscribed};
  executor executor_{data_, state_, context_};
  stream_readers readers_{with_.feed.get()};
  decoder decoder_;
  reply_builder reply_;
  bool in_log_ = false;
  bool observes_ = false;  // the store's changes, for watches
  log_time clock_;
  // What the sessions of a transaction's commands were before; null outside of one.
  std::vector<sessions::entry>* session_undo_ = nullptr;
  busiest busiest_;
  uint64_t writes_ = 0, reads_ = 0;  // that clients sent; the reads inside entries only
};

}  // namespace troupe::kv
