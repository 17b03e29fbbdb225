// The names that are being given to new groups. Each host of `cluster` reserves a name for one set
// of founders at a time, so that two creators with different hosts do not both start a group.
// A reservation lapses by itself; by then the catalog has the name, or its creator has given up.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "actors/hosts/host_survey.h"

namespace troupe {

class name_reservations {
 public:
  static constexpr std::chrono::seconds lifetime{5};

  // False while the name and generation are reserved for other founders.
  bool reserve(const proto::Group& group, instant now) {
    std::erase_if(held_, [now](const auto& entry) { return entry.second.until <= now; });
    const reservation wanted{origin_of(group), now + lifetime};
    auto& held = held_.try_emplace({group.name(), group.generation()}, wanted).first->second;
    if (held.origin != wanted.origin) return false;
    held = wanted;
    return true;
  }

 private:
  struct reservation {
    uint64_t origin;
    instant until;
  };

  std::map<std::pair<std::string, uint64_t>, reservation> held_;
};

}  // namespace troupe
