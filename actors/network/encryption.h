// Whether and how connections are encrypted: those between nodes, and those of Redis clients.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "tls/tls.h"

namespace troupe {

// Who may do what at the raft port, by the names in certificates (tls_session::peer_is).
struct role_names {
  std::vector<std::string> members = {}, operators = {}, clients = {};

  // Every certificate may do everything then.
  bool empty() const { return members.empty() && operators.empty() && clients.empty(); }
};

// The same for all connections of a node.
struct security {
  std::shared_ptr<tls_settings> tls = {};  // null: connections are plain
  std::string name = {};  // that all certificates have; empty: each has its node's host
  // A raft port serves peers that have neither a secret nor a certificate, also beyond loopback.
  // With `tls`, for the time in which a cluster moves to it, both kinds are accepted, and a peer
  // that speaks no TLS is reached without it.
  bool insecure = false;
  // A node or operator that connects to the raft port with TLS needs a certificate with one of
  // these names (tls_session::peer_is). Empty: any certificate of the CAs will do.
  std::vector<std::string> allowed_names = {};
  role_names roles = {};
  size_t offered_secret = 0;  // as in tls_settings::connect

  // The ways to open a connection, to be tried in turn: with each secret, and then without TLS if
  // that is allowed. There is at least one.
  std::vector<security> ways_to_connect() const;
  // The name that a node's certificate must have. `address`: the node's, host:port.
  std::string name_at(const std::string& address) const;
  // Why other nodes refuse the certificate of a node at this address; empty: they do not.
  std::string own_fault(const std::string& address) const;
};

// The bytes of one connection on their way in and out.
class encryption {
 public:
  // Of a connection to this address, and of one that was accepted.
  static encryption to(const std::string& address, const security& how);
  static encryption accept(const security& how);

  encryption() = default;  // none

  bool on() const { return session_ != nullptr; }
  // Whether anything has arrived.
  bool begun() const { return begun_; }
  // The plain bytes, until the next call. What must be sent in return is appended to `wire`.
  absl::StatusOr<std::string_view> decrypt(std::string_view bytes, std::vector<char>& wire);
  // Check it after using those bytes: the end of the session may have arrived together with them.
  const absl::Status& status() const { return status_; }
  // Appends what must be sent for these bytes.
  absl::Status encrypt(std::string_view plain, std::vector<char>& wire);
  // Appends what tells the other side that no more comes.
  void close(std::vector<char>& wire);
  // Whether the other side has shown that it may talk, if it has to.
  bool established() const { return !session_ || session_->established(); }
  // Whether the certificate of the other side has this name.
  bool peer_is(const std::string& name) const { return session_->peer_is(name); }
  bool peer_has_secret() const { return session_->peer_has_secret(); }
  tls_name_match match_of_peer(const std::string& name) const {
    return session_ ? session_->match_of_peer(name) : tls_name_match::none;
  }

 private:
  std::unique_ptr<tls_session> session_;
  bool optional_ = false;  // the first byte decides
  bool begun_ = false;
  std::vector<char> plain_;
  absl::Status status_;
};

}  // namespace troupe
