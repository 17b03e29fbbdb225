// A client's words as an entry (entry.h), and back.
//
// The commands on strings and keys have an op of their own, which is shorter than their words and
// takes less time. That is only an encoding: the engine gets the words again. All other commands,
// and all new ones, are logged as their words.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/node/kv/engine/registry.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::kv {

bool has_opcode(const command& c);
// Only old logs have that op, since it does not tell FLUSHDB from FLUSHALL.
inline bool has_ambiguous_opcode(const command& c) { return c.name.starts_with("flush"); }

// For such a command. False: no op has these words, mostly because they are wrong.
bool encode_as_opcode(const invocation& i, std::string& out);
// For all other commands, and for options that are newer than their command's op.
void encode_as_words(const invocation& i, std::string& out);

// One thread at a time.
class decoder {
 public:
  // `what` is null if the entry is no known command. The words are valid until the next call.
  invocation decode(const entry& e);

 private:
  const command* from_opcode(op what, uint8_t flags, arguments args);
  void add_expiry(uint8_t flags, int64_t when, std::string_view kept, std::string_view never);
  void add_if(bool condition, std::string_view word);
  void add_number(int64_t n);

  std::vector<std::string_view> words_;
  const command* last_ = nullptr;  // that was named by its word; most entries repeat it
  char numbers_[2][24] = {};
  size_t numbers_used_ = 0;
};

}  // namespace troupe::kv
