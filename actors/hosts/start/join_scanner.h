// Asks each host that `join` leads to which cluster it has. It blocks.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "actors/hosts/client/link_pool.h"
#include "troupe/proto/host.pb.h"

namespace troupe {

class join_scanner {
 public:
  struct answer {
    std::string address;  // as that host names itself
    proto::HostReply reply;
    std::string dialed;  // the address at which it has answered
  };
  struct answers {
    std::vector<answer> hosts, newcomers;
    size_t addresses = 0;  // as in founding::meeting
    std::string failures;  // for people; each part begins with "; "
  };

  join_scanner(caf::actor_system& system, const member_options& options, security how);

  // Resolves the names anew, and takes a few seconds at most beyond that. It does not ask at the
  // addresses in `skipped`, which are as answer::dialed.
  answers scan(const std::set<std::string>& skipped = {});

 private:
  using links = std::map<std::string, std::shared_ptr<link_pool::link>>;  // by address

  void open_links(const std::set<std::string>& skipped, answers& into);
  void ask(links& unanswered, answers& into);

  caf::actor_system& system_;
  // By entry of `join`, since the certificates at all addresses of a name must have that name.
  std::map<std::string, link_pool> pools_;
  links links_;
};

}  // namespace troupe
