// TLS without sockets: a session turns bytes from the network into plain bytes, and plain bytes
// into those for the network. Whoever has the connection carries them.
//
//   network ── receive ──► plain bytes
//      ▲           │ what the handshake has to say
//      └── wire ◄──┴── send ◄── plain bytes
//
// TLS 1.2 and later, without renegotiation, compression and resumption. A peer proves who it is
// with a certificate, or with a shared secret, which is a pre-shared key of TLS 1.3. Faults are
// values, and their texts are lines for the log.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "hello_guard.h"

struct ssl_st;  // OpenSSL's SSL

namespace troupe {

// How a certificate has a name, from worst to best.
enum class tls_name_match : uint8_t { none, wildcard, exact };

class tls_settings;
struct tls_credentials;

// One connection, for one thread at a time. After an error a session only repeats it. It fails once
// the peer's secret or CA is gone from the files.
class tls_session {
 public:
  ~tls_session();
  tls_session(const tls_session&) = delete;
  tls_session& operator=(const tls_session&) = delete;

  // Takes what came from the network. Appends plain bytes to `plain`, and what must be sent to
  // `wire`, also when it returns an error: then send `wire`, which may hold the reason for the
  // peer, and close the connection. kCancelled: the peer has closed the session, as it may at any
  // time.
  //
  // A client speaks first: its first call, of this with no bytes or of `send`, greets the server.
  absl::Status receive(std::string_view bytes, std::vector<char>& plain, std::vector<char>& wire);

  // Encrypts. Before the handshake is done the bytes are kept, and go out after it.
  absl::Status send(std::string_view bytes, std::vector<char>& wire);

  // Tells the peer that no more comes, so that it does not take the end for a cut. Ends the
  // session.
  void close(std::vector<char>& wire);

  // Whether the handshake is done. The peer of a server is known then. A client knows the server,
  // but learns only from what it receives next whether the server takes the client's certificate.
  bool established() const { return established_; }

  // Whether the peer's certificate is for this host: an IP address, or a DNS name, which a wildcard
  // may match. The subject counts only in a certificate without alternative names.
  bool peer_is(const std::string& host) const;
  tls_name_match match_of_peer(const std::string& host) const;
  // Whether the peer has proved that it knows a secret. It has shown no certificate then.
  bool peer_has_secret() const;

 private:
  friend class tls_settings;
  struct ends {
    std::string_view in;
    std::vector<char>* out = nullptr;
  };
  class call;
  struct callbacks;

  explicit tls_session(std::shared_ptr<tls_settings> settings);
  void start_client(const std::string& expected, size_t secret);
  void start_server(bool asks_for_certificate);

  absl::Status check_trust();
  absl::Status shake_hands(std::string_view bytes);
  absl::Status decrypt(size_t expected, std::vector<char>& plain);
  absl::Status encrypt(std::string_view bytes);
  absl::Status outcome();

  const std::shared_ptr<tls_settings> settings_;
  std::shared_ptr<const tls_credentials> credentials_;  // by which the peer was last judged
  std::string secret_id_;                               // of the secret that was offered
  ends ends_;  // where OpenSSL reads and writes, during a call
  hello_guard guard_;
  bool established_ = false;
  std::string kept_;     // what `send` took and OpenSSL does not take yet
  std::string refusal_;  // why the peer's certificate was refused
  absl::Status end_;
  std::unique_ptr<ssl_st, void (*)(ssl_st*)> ssl_;
};

// PEM files, and a file of secrets. A client may have no certificate and no key, and shows none
// then. A server may have no authorities, and asks for no client certificate then. The
// certificate's file may have those of intermediate authorities after its own.
struct tls_files {
  std::string certificate = {};
  std::string key = {};
  std::string authorities = {};
  // A secret on each line. A peer that has one of them needs no certificate.
  std::string secret_file = {};

  bool operator==(const tls_files&) const = default;
};

// When the first certificate of each file expires. Nothing: there is no such file.
struct tls_expiry {
  std::optional<std::chrono::sys_seconds> certificate;
  std::optional<std::chrono::sys_seconds> authorities;
};

// What all connections of one side share. Thread safe.
class tls_settings : public std::enable_shared_from_this<tls_settings> {
 public:
  // kInvalidArgument names the file and the reason. An expired certificate is only worth a warning
  // in the log, since the clock may be what is wrong.
  static absl::StatusOr<std::shared_ptr<tls_settings>> load(tls_files files);

  // Reads the files again if one of them has changed. Only the secrets and CAs that are in them now
  // are trusted, whatever else is wrong. The old certificate and key stay in use if the new ones
  // are unusable. After an error the next call tries again.
  absl::Status refresh();
  // Calls `refresh`, and logs its error unless the last call had the same.
  void refresh_or_warn();

  // Why peers with the same authorities refuse the own certificate, if it is to be for this host;
  // else nothing.
  std::string own_fault(const std::string& host);
  // Why every client refuses the own certificate, whatever CA and host it expects; else nothing.
  std::string server_fault();
  // Whether the own certificate has this name, as in tls_session::peer_is.
  bool is_for(const std::string& name);
  tls_name_match own_match(const std::string& name);
  // Whether a CA is trusted by both, so that each accepts peers of the other.
  bool shares_ca_with(tls_settings& other);
  // Of the certificates in use. Reads no file.
  tls_expiry expiry();
  const tls_files& files() const { return files_; }
  size_t secret_count();

  // `expected` is the host, a DNS name or an IP address, that the server's certificate must be for.
  // A handshake can offer only one secret: that with this index, if there is one.
  std::unique_ptr<tls_session> connect(const std::string& expected, size_t secret = 0);
  // Requires a secret or a certificate of the client if there are secrets or authorities.
  std::unique_ptr<tls_session> accept();

 private:
  friend class tls_session;

  explicit tls_settings(tls_files files) : files_(std::move(files)) {}
  std::string stamps() const;
  std::shared_ptr<const tls_credentials> current();

  const tls_files files_;
  std::mutex refreshing_;  // guards `stamps_`
  std::string stamps_;     // of the files that are in use
  std::mutex mutex_;       // guards the members below; never held while a file is read
  std::shared_ptr<const tls_credentials> credentials_;
  absl::Status last_refresh_;
};

}  // namespace troupe
