// The addresses at which a client looks for its cluster: those that it was given, and those that
// the cluster has named since. It has no clock or I/O.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "proto/ids.h"

namespace troupe {

// What a member or host says of its cluster. An incarnation names a data directory; 0: unknown.
struct cluster_roll {
  uint64_t own_incarnation = 0;
  std::map<std::string, uint64_t> incarnations = {};  // of all, by address
};

class address_book {
 public:
  // A member that is behind names fewer addresses than the others, so one answer removes none.
  static constexpr std::chrono::seconds lifetime{60};
  // When no address has answered for so long, the given ones are tried again.
  static constexpr std::chrono::seconds max_silence{10};
  static constexpr size_t max_addresses = 1024;

  explicit address_book(std::vector<std::string> given) : given_(std::move(given)) {}

  // Returns false, and takes nothing, if another node than the named one runs at a learned address.
  // It may be of another cluster.
  bool on_answer(const std::string& from, const cluster_roll& roll, instant now);
  void on_tick(instant now);

  bool is_given(const std::string& address) const;
  // The given ones come first, in their order. One that the cluster never names stays, since it may
  // be another name of a member.
  std::vector<std::string> addresses() const;

 private:
  struct mention {
    instant at;
    uint64_t incarnation = 0;
  };

  const std::vector<std::string> given_;
  // The last one of each address. Nothing: it is a given one, and has left the cluster.
  std::map<std::string, std::optional<mention>> named_;
  instant answered_;
};

}  // namespace troupe
