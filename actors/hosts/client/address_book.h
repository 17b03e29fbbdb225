// The addresses at which a client looks for its cluster: those that it was given, and those that
// the cluster has named since.
//
// Another cluster may take over an address, and a client that believed it would write there. So the
// book believes an answer only if it comes from a data directory that the cluster has named. The
// exception is a given address about which the cluster has said nothing yet.
//
// It has no clock or I/O.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "proto/ids.h"

namespace troupe {

// What a member or host says of its cluster. An incarnation names a data directory; 0: unknown.
struct address_report {
  uint64_t own_incarnation = 0;
  std::map<std::string, uint64_t> incarnations = {};  // of all, by address
};

class address_book {
 public:
  // An address is dropped when nobody has named it for so long. One answer without it is not
  // enough, since a member that is behind names fewer addresses than the others.
  static constexpr std::chrono::seconds lifetime{60};
  // When the cluster has not answered for so long, the client starts anew with the given addresses.
  // Otherwise it would never accept a restored cluster, which has new data directories.
  static constexpr std::chrono::seconds max_silence{5};
  static constexpr size_t max_addresses = 1024;

  explicit address_book(std::vector<std::string> given) : given_(std::move(given)) {}

  // Returns false, and takes nothing, if the answer may come from another cluster.
  bool on_answer(const std::string& from, const address_report& report, instant now);
  void on_tick(instant now);

  // Whether the client takes whichever node answers there for its cluster, since it knows no
  // better.
  bool accepts_any_node_at(const std::string& address) const {
    return given_without_news_.contains(address);
  }
  // The given ones come first, in their order. One that the cluster never names stays, since it may
  // be another name of a member.
  std::vector<std::string> addresses() const;

 private:
  struct mention {
    instant at;
    uint64_t incarnation = 0;
  };

  bool is_given(const std::string& address) const;
  bool is_cluster_silent(instant now) const { return now >= last_answer_ + max_silence; }
  bool is_named_node(const std::string& address, uint64_t incarnation) const;
  void note_mention(const std::string& address, uint64_t incarnation, instant now);
  void drop_old_mentions(instant now);

  const std::vector<std::string> given_;
  // Given addresses that have neither answered nor been named, since the start or the last silence.
  std::set<std::string> given_without_news_{given_.begin(), given_.end()};
  // Given addresses that the cluster has named, and then stopped naming: their nodes have left.
  std::set<std::string> given_but_left_;
  std::map<std::string, mention> named_;  // the last mention of each address
  instant last_answer_;
};

}  // namespace troupe
