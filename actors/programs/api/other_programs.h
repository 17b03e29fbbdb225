// During a rollout, a caller may send this host what only the next program knows: a new message or
// field, a new name or a wider number; or what only the previous one takes, such as a write without
// a new field. The refusal must then not look final. So before the port refuses such a request,
// this asks the other members for the descriptions of their programs.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/group_host.h"
#include "actors/operations/api/api_port.h"
#include "actors/programs/description/program_types.h"

namespace troupe {

// Thread safe.
class other_programs : public std::enable_shared_from_this<other_programs> {
 public:
  // Pairs of a kind of groups, which is empty for a plain node, and a description.
  using descriptions = std::set<std::pair<std::string, std::string>>;

  // All members, with nothing for one that has not answered.
  using survey = std::map<node_id, std::optional<descriptions>>;

  // Both return the refuser that the operations of `port` share.
  static api_refuser refuser_of(const group_host& host, api_port& port);
  static api_refuser refuser_of(const raft& node, const std::string& description, api_port& port);

  // `find` may block.
  other_programs(caf::actor_system& system, descriptions own, std::function<survey()> find)
      : system_(system), own_(std::move(own)), find_(std::move(find)) {}

  void refuse(const api_request& request, http::reply refusal, http::responder respond);

 private:
  using clock = std::chrono::steady_clock;
  struct waiting_request {
    std::string type, message, body;
    decltype(api_request::query) query;
    http::reply refusal;
    http::responder respond;
  };
  struct known_message {
    codec::schema schema;
    public_form form;
    bool has_other_protobuf = false;
  };
  using known_messages = std::multimap<std::pair<std::string, std::string>, known_message>;

  void answer_all();
  void survey_members();
  known_messages find_known();
  static void add_messages(const std::string& kind, const program_types& own,
                           const program_types& other, known_messages& into);
  bool is_known(const waiting_request& r) const;

  caf::actor_system& system_;
  const descriptions own_;
  const std::function<survey()> find_;
  const clock::time_point started_ = clock::now();

  std::mutex mutex_;
  std::vector<waiting_request> waiting_;
  size_t waiting_bytes_ = 0;
  clock::time_point is_alone_until_;  // no other program was found just before
  bool is_answering_ = false;         // a thread runs answer_all, and only that uses the rest
  survey members_;                    // each with its last answer
  known_messages known_;              // by type and message, as in a path
  clock::time_point known_until_;
};

}  // namespace troupe
