// The addresses at which a client looks for its cluster: those that it was given, and those that
// the cluster has named since. It has no clock or I/O.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "proto/ids.h"

namespace troupe {

class address_book {
 public:
  // A member that is behind names fewer addresses than the others, so one answer removes none.
  static constexpr std::chrono::seconds lifetime{60};
  // When no address has answered for so long, the given ones are tried again.
  static constexpr std::chrono::seconds max_silence{10};
  static constexpr size_t max_addresses = 1024;

  explicit address_book(std::vector<std::string> given) : given_(std::move(given)) {}

  // A member or host has answered with the addresses of all.
  void on_answer(const std::vector<std::string>& named, instant now);
  void on_failure(instant now);

  // The given ones come first, in their order. One that the cluster never names stays, since it may
  // be another name of a member.
  std::vector<std::string> addresses() const;

 private:
  const std::vector<std::string> given_;
  // When each was last named. Nothing: it is a given one, and has left the cluster.
  std::map<std::string, std::optional<instant>> named_;
  instant answered_;
};

}  // namespace troupe
