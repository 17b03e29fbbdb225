// Both ends of a connection, without the connection.
#pragma once

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "actors/network/tls/test_certificates.h"
#include "actors/network/tls/tls.h"

namespace troupe {

inline std::string text(const std::vector<char>& bytes) { return {bytes.begin(), bytes.end()}; }

// One end of a connection, as its owner sees it.
struct side {
  std::unique_ptr<tls_session> session;
  std::vector<char> plain;
  std::vector<char> wire;
  absl::Status end;

  void take(std::string_view bytes) {
    if (end.ok()) end = session->receive(bytes, plain, wire);
  }
  void say(std::string_view bytes) { ASSERT_TRUE(session->send(bytes, wire).ok()); }
  std::string why() const { return std::string(end.message()); }
};

inline void carry(side& from, side& to, size_t piece) {
  const auto bytes = std::exchange(from.wire, {});
  for (size_t i = 0; i < bytes.size(); i += piece)
    to.take({bytes.data() + i, std::min(piece, bytes.size() - i)});
}

// Carries bytes both ways until nobody has any.
inline void talk(side& client, side& server, size_t piece = 65'536) {
  client.take({});
  while (!client.wire.empty() || !server.wire.empty()) {
    carry(client, server, piece);
    carry(server, client, piece);
  }
}

class tls_test : public testing::Test {
 protected:
  ~tls_test() override { std::filesystem::remove_all(dir_); }

  static std::shared_ptr<tls_settings> load(const tls_files& files) {
    auto loaded = tls_settings::load(files);
    EXPECT_TRUE(loaded.ok()) << loaded.status();
    return *loaded;
  }

  std::string path(const std::string& name) const { return dir_ + "/" + name; }

  // Returns the path.
  std::string save(const std::string& name, const std::string& content) const {
    std::ofstream(path(name), std::ios::binary) << content;
    return path(name);
  }
  tls_files with_secrets(const std::string& name, const std::string& lines) const {
    return {.secret_file = save(name, lines)};
  }

  // A client and a server of these files meet.
  void meet(const tls_files& client, const tls_files& server, const std::string& host = "db1") {
    client_ = {load(client)->connect(host)};
    server_ = {load(server)->accept()};
    talk(client_, server_);
  }

  // The server has this certificate, or the client does; returns what each has to say.
  std::pair<std::string, std::string> server_with(const test_authority::wish& w,
                                                  const std::string& host = "db1") {
    meet(client_files_, authority_.issue(path("odd"), w), host);
    return {client_.why(), server_.why()};
  }
  std::pair<std::string, std::string> client_with(const tls_files& files) {
    meet(files, server_files_);
    return {client_.why(), server_.why()};
  }

  const std::string old_secret_ = "0f1e2d3c4b5a69788796a5b4c3d2e1f0";
  const std::string new_secret_ = "89abcdef0123456789abcdef01234567";
  const std::string dir_ = [] {
    auto pattern = testing::TempDir() + "tls-XXXXXX";
    return std::string(::mkdtemp(pattern.data()));
  }();
  const test_authority authority_{path("authority.crt")};
  const tls_files server_files_ = authority_.issue(path("db1"), {.hosts = {"db1", "10.0.0.1"}});
  const tls_files client_files_ = authority_.issue(path("client"));
  side client_;
  side server_;
};

}  // namespace troupe
