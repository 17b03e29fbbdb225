// Puts the entities of a host where its options say.
#pragma once

#include <mutex>
#include <string>

#include "absl/status/status.h"
#include "actors/entities/replica/entity_memory.h"
#include "actors/member_options.h"

namespace troupe::entity_detail {

class entity_store_option {
 public:
  absl::Status apply(const member_options& options, size_t shards, entity_memory& to);
  // Removes the databases of an earlier process. Call it before each machine is made, when this
  // process has locked its data directory.
  void prepare_directory();

 private:
  std::string dir_;  // empty: the host has none, or only checks its program
  bool is_on_disk_ = false;
  std::once_flag prepared_;
};

}  // namespace troupe::entity_detail
