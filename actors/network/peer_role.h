// What the holder of a certificate may ask of a node, and the log of operators' commands.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "actors/command_format.h"
#include "actors/core/messages.h"
#include "actors/network/encryption.h"
#include "caf/message.hpp"

namespace troupe {

// Each may do all that the earlier ones may.
enum class access_role : uint8_t { client, operator_role, member };

struct needed_access {
  access_role role = access_role::client;
  std::string command = {};  // for the log; empty if the request changes and copies nothing
};

// What only the node or host knows of the requests that it gets.
struct access_rules {
  std::function<std::shared_ptr<const command_format>(group_id)> format_of = {};
  // Nothing for a group of the program.
  std::function<std::optional<needed_access>(group_id, frames_view commands)> of_own_group = {};
  std::function<needed_access(const std::string& bytes)> of_host_command = {};
  std::function<std::string(group_id)> name_of_group = {};
};

// For a node that was given one of the lists. An error is about that of the members.
absl::Status check_roles(const security& how);

// For one connection.
class peer_role {
 public:
  static constexpr char has_no_role[] = "the certificate is that of no member, operator or client";

  // The certificate's exact names decide, and its wildcards only if none of those is listed. If
  // they are in several lists, it gets the least of these roles; if in none, nothing. A peer that
  // `is_tool` is logged like an operator.
  static std::optional<peer_role> of(const role_names& names,
                                     const std::function<tls_name_match(const std::string&)>& match,
                                     bool is_tool);

  bool is_member() const { return role_ == access_role::member; }

  // Returns the answer to a request that the peer may not send, and nothing for any other.
  std::optional<caf::message> refusal_of(const caf::message& request, const access_rules& rules,
                                         instant now);

 private:
  peer_role(access_role role, std::string name, bool is_logged)
      : role_(role), name_(std::move(name)), is_logged_(is_logged) {}

  bool is_news(const std::string& line, instant now);

  access_role role_;
  std::string name_;
  bool is_logged_;
  // A command is repeated until it succeeds, and a pause is renewed.
  std::set<std::string> logged_;
  instant logged_until_;
};

}  // namespace troupe
