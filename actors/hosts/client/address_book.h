// The addresses at which a client looks for its cluster: those that it was given, and those that
// the cluster has named since. It has no clock or I/O.
#pragma once

#include <map>
#include <optional>
#include <set>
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
  // When the cluster has not answered for so long, the client starts anew with the given addresses.
  // A restored cluster is found that way.
  static constexpr std::chrono::seconds max_silence{5};
  static constexpr size_t max_addresses = 1024;

  explicit address_book(std::vector<std::string> given) : given_(std::move(given)) {}

  // Returns false, and takes nothing, if the node at this address is not one that the cluster has
  // named. It may be of another cluster.
  bool on_answer(const std::string& from, const cluster_roll& roll, instant now);
  void on_tick(instant now);

  // Whether whoever answers there is taken for the cluster.
  bool trusts(const std::string& address) const { return unchecked_.contains(address); }
  // The given ones come first, in their order. One that the cluster never names stays, since it may
  // be another name of a member.
  std::vector<std::string> addresses() const;

 private:
  struct mention {
    instant at;
    uint64_t incarnation = 0;
  };

  bool is_given(const std::string& address) const;
  bool expects(const std::string& address, uint64_t incarnation) const;

  const std::vector<std::string> given_;
  // The last one of each address. Nothing: it is a given one, and has left the cluster.
  std::map<std::string, std::optional<mention>> named_;
  instant answered_;
  // The given ones that have neither answered nor been named since the last silence.
  std::set<std::string> unchecked_{given_.begin(), given_.end()};
};

}  // namespace troupe
