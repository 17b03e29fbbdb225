// For a machine whose state outlives the process (machine::applied), inside `exactly_once`.
//
// The sessions are otherwise only in snapshots and the log, and each start reads those. A machine
// that also derives from this class stores them with its state, and starts as fast as without them.
// It may be told no `skip` for an entry that comes right before commands.
#pragma once

#include <map>
#include <string>

#include "machine.h"

namespace troupe {

class session_storage {
 public:
  // A few records of some bytes for each session. No value is empty.
  using records = std::map<std::string, std::string>;

  // As of machine::applied. It is called once, before any other call.
  virtual records load_records() = 0;
  // The change must become durable together with the next entry that is applied or skipped. An
  // empty value erases the record.
  virtual void store_record(const std::string& key, std::string value) = 0;
  // Like machine::restore, and replaces all records in the same atomic step.
  virtual absl::Status restore_with(snapshot_source& from, const records& all) = 0;

 protected:
  virtual ~session_storage() = default;
};

}  // namespace troupe
