// The last types_envelope that a machine has read, kept for the messages that follow it.
#pragma once

#include <cstdint>
#include <string>

#include "actors/programs/description/own_entries.h"
#include "actors/programs/description/program_types.h"

namespace troupe {

struct own_entry;

class open_envelope {
 public:
  // Returns false if the entry's envelope is malformed. `founding` is the cluster's founding id.
  bool open(const own_entry& entry, const program_types& own, uint64_t founding);
  // It describes no further message.
  void close() { count_ = 0; }
  // How many of the messages after its entry it describes.
  uint64_t count() const { return count_; }
  // Counts the next message, and returns whether the envelope describes it.
  bool take_message();

  const types_envelope& content() const { return content_; }
  const translator& to_own() const { return to_own_; }
  // The entry's result. It has the schemas of those results that differ from what the sender
  // expects, so that the sender can convert them, and the founding id, by which it notices a new
  // life.
  const std::string& answer() const { return answer_; }
  // Converts this program's results to those that the sender has described.
  const translator& to_sender() const { return to_sender_; }

 private:
  types_envelope content_;
  uint64_t count_ = 0, founding_ = 0;
  translator to_own_, to_sender_;
  std::string answer_;
};

}  // namespace troupe
