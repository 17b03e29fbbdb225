#include <sys/stat.h>

#include <chrono>
#include <cstdint>
#include <thread>
#include <utility>

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "actors/network/tls/certificates.h"
#include "actors/network/tls/credentials.h"
#include "actors/network/tls/renewal_warning.h"
#include "actors/network/tls/tls.h"
#include "proto/trace.h"
#include "storage/env/text_file.h"
#include "storage/try.h"

namespace troupe {
namespace {

void warn_of_dates(const SSL_CTX* context, const std::string& file) {
  if (const auto why = date_fault(::SSL_CTX_get0_certificate(context)); !why.empty())
    TROUPE_EVENT(warn) << file << ": the certificate " << why << ", so peers will refuse it";
}

constexpr const char* server_usage = "TLS servers (its key usage must allow serverAuth)";
constexpr const char* client_usage = "TLS clients (its key usage must allow clientAuth)";

// Rewords a peer's refusal for the owner of the certificate.
std::string as_own_fault(const absl::Status& refusal, const char* usage) {
  return absl::StrReplaceAll(refusal.message(), {{"the peer's certificate", "it"},
                                                 {"the peer's CA", "its CA"},
                                                 {"this purpose (extended key usage)", usage}});
}

// Replaces `wire` with the session's answer to it.
absl::Status respond(tls_session& session, std::vector<char>& wire) {
  const auto received = std::exchange(wire, {});
  std::vector<char> plain;
  return session.receive({received.data(), received.size()}, plain, wire);
}

}  // namespace

absl::StatusOr<std::shared_ptr<tls_settings>> tls_settings::load(tls_files files) {
  if (files.certificate.empty() != files.key.empty())
    return absl::InvalidArgumentError("a TLS certificate and its key go together: one is missing");
  std::shared_ptr<tls_settings> made(new tls_settings(std::move(files)));
  if (auto read = made->refresh(); !read.ok()) return read;
  return made;
}

absl::Status tls_settings::refresh() {
  const std::lock_guard refreshing(refreshing_);
  const auto old = current();
  // Taken before the files are read: a change in between shows at the next call.
  auto stamps = this->stamps();
  const bool has_changed = stamps != stamps_;
  if (!has_changed && old->fault.ok()) return absl::OkStatus();
  auto fresh = tls_credentials::read(files_, old.get());
  if (old && has_changed && fresh && !fresh->fault.ok()) {
    std::this_thread::sleep_for(storage::time_to_finish_writing);
    stamps = this->stamps();
    fresh = tls_credentials::read(files_, old.get());
  }
  if (!fresh)
    return absl::ResourceExhaustedError("no memory or file descriptor to read the files for TLS");
  if (!has_changed && !fresh->fault.ok()) return old->fault;
  stamps_ = std::move(stamps);
  {
    const std::lock_guard lock(mutex_);
    credentials_ = fresh;
  }
  if (old) old->is_replaced = true;
  TROUPE_TRY(fresh->fault);
  if (!files_.certificate.empty()) warn_of_dates(fresh->context.get(), files_.certificate);
  if (old && !files_.certificate.empty())
    TROUPE_EVENT(info) << files_.certificate << ": new certificates are in use";
  if (old && !files_.secret_file.empty())
    TROUPE_EVENT(info) << files_.secret_file << ": secrets in use: " << fresh->secrets.size();
  return absl::OkStatus();
}

void tls_settings::refresh_or_warn() {
  const auto status = refresh();
  std::unique_lock lock(mutex_);
  const bool is_new = std::exchange(last_refresh_, status) != status;
  lock.unlock();
  if (is_new && !status.ok()) TROUPE_EVENT(warn) << renewal_warning(status);
}

// A handshake with itself applies every rule that a peer applies, in both roles.
std::string tls_settings::own_fault(const std::string& host) {
  const auto client = connect(host, /*secret=*/SIZE_MAX), server = accept();
  std::vector<char> wire;
  do {
    if (const auto s = respond(*client, wire); !s.ok()) return as_own_fault(s, server_usage);
    if (const auto s = respond(*server, wire); !s.ok()) return as_own_fault(s, client_usage);
  } while (!wire.empty());
  return {};
}

std::string tls_settings::server_fault() {
  const auto context = current()->context;
  X509* own = ::SSL_CTX_get0_certificate(context.get());
  if (own == nullptr) return "there is none";
  if (const auto why = date_fault(own); !why.empty()) return "it " + why;
  if (::X509_check_purpose(own, X509_PURPOSE_SSL_SERVER, 0) == 1) return {};
  return absl::StrCat("it is not for ", server_usage);
}

bool tls_settings::is_for(const std::string& name) {
  return own_match(name) != tls_name_match::none;
}

tls_name_match tls_settings::own_match(const std::string& name) {
  return match_name(::SSL_CTX_get0_certificate(current()->context.get()), name);
}

// Compares keys, since a renewed CA has another certificate and accepts the same signatures.
bool tls_settings::shares_ca_with(tls_settings& other) {
  const auto mine = current()->context, theirs = other.current()->context;
  for (const X509* a : trusted_cas(mine.get()))
    for (const X509* b : trusted_cas(theirs.get()))
      if (::EVP_PKEY_eq(::X509_get0_pubkey(a), ::X509_get0_pubkey(b)) == 1) return true;
  return false;
}

tls_expiry tls_settings::expiry() {
  const auto context = current()->context;
  return {earliest_expiry(own_chain(context.get())), earliest_expiry(trusted_cas(context.get()))};
}

size_t tls_settings::secret_count() { return current()->secrets.size(); }

std::unique_ptr<tls_session> tls_settings::connect(const std::string& expected, size_t secret) {
  std::unique_ptr<tls_session> session(new tls_session(shared_from_this()));
  session->start_client(expected, secret);
  return session;
}

std::unique_ptr<tls_session> tls_settings::accept() {
  std::unique_ptr<tls_session> session(new tls_session(shared_from_this()));
  session->start_server(!files_.authorities.empty() || !files_.secret_file.empty());
  return session;
}

// What changes when one of the files is written, replaced, or given other permissions. The time of
// change tells more than that of modification, which `cp -p` keeps.
std::string tls_settings::stamps() const {
  std::string all;
  for (const auto* file :
       {&files_.certificate, &files_.key, &files_.authorities, &files_.secret_file}) {
    struct stat s {};
    if (::stat(file->c_str(), &s) == 0)
      absl::StrAppend(&all, s.st_ctim.tv_sec, ".", s.st_ctim.tv_nsec, " ", s.st_size, " ",
                      s.st_ino);
    absl::StrAppend(&all, ";");
  }
  return all;
}

std::shared_ptr<const tls_credentials> tls_settings::current() {
  const std::lock_guard lock(mutex_);
  return credentials_;
}

}  // namespace troupe
