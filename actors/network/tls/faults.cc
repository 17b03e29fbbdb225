#include "actors/network/tls/faults.h"

#include <cstring>
#include <memory>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"

namespace troupe {
namespace {

using memory = std::unique_ptr<BIO, decltype(&::BIO_free)>;

// What a peer wrote into its certificate may be long, and may try to forge lines of the log.
std::string one_line(const memory& text) {
  constexpr long most = 200;
  char* start = nullptr;
  const long size = BIO_get_mem_data(text.get(), &start);
  const auto line = absl::CHexEscape({start, static_cast<size_t>(std::min(size, most))});
  return size > most ? line + "..." : line;
}

std::string text_of(const X509_NAME* name) {
  const memory text(::BIO_new(::BIO_s_mem()), &::BIO_free);
  ::X509_NAME_print_ex(text.get(), name, 0, XN_FLAG_RFC2253);
  return one_line(text);
}

std::string hosts_of(const X509* certificate) {
  const int at = ::X509_get_ext_by_NID(certificate, NID_subject_alt_name, -1);
  if (at < 0) return text_of(::X509_get_subject_name(certificate));
  const memory text(::BIO_new(::BIO_s_mem()), &::BIO_free);
  ::X509V3_EXT_print(text.get(), ::X509_get_ext(certificate, at), 0, 0);
  return absl::StrReplaceAll(one_line(text), {{"DNS:", ""}, {"IP Address:", ""}});
}

std::string expected_host(X509_STORE_CTX* chain) {
  auto* rules = ::X509_STORE_CTX_get0_param(chain);
  if (const char* name = ::X509_VERIFY_PARAM_get0_host(rules, 0)) return name;
  const std::unique_ptr<char, void (*)(char*)> address(::X509_VERIFY_PARAM_get1_ip_asc(rules),
                                                       [](char* p) { OPENSSL_free(p); });
  return address ? address.get() : "";
}

// What the peer says of this side, by the number of its alert. Null: what OpenSSL calls it will do.
const char* alert_text(int alert) {
  switch (alert) {
    case SSL_AD_BAD_CERTIFICATE:
      return "this side's certificate is not accepted";
    case SSL_AD_CERTIFICATE_EXPIRED:
      return "this side's certificate has expired";
    case SSL_AD_UNKNOWN_CA:
      return "this side's certificate is signed by an unknown CA";
    case SSL_AD_CERTIFICATE_REQUIRED:
      return "this side has no certificate";
    case SSL_AD_PROTOCOL_VERSION:
      return "no version of TLS in common";
    default:
      return nullptr;
  }
}

}  // namespace

std::string chain_fault(X509_STORE_CTX* chain) {
  const X509* certificate = ::X509_STORE_CTX_get_current_cert(chain);
  const int error = ::X509_STORE_CTX_get_error(chain);
  std::string whose = "the peer's certificate";
  if (::X509_STORE_CTX_get_error_depth(chain) > 0 && certificate != nullptr)
    whose = absl::StrCat("the certificate of the peer's CA (",
                         text_of(::X509_get_subject_name(certificate)), ")");
  switch (error) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return whose + " has expired";
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return whose + " is not valid yet";
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return absl::StrCat("the peer's certificate is for ", hosts_of(certificate), ", not for ",
                          expected_host(chain));
    case X509_V_ERR_INVALID_PURPOSE:
      return whose + " is not for this purpose (extended key usage)";
    // An authority with a known name and another key is unknown too.
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      return absl::StrCat("the peer's certificate is signed by an unknown CA (",
                          text_of(::X509_get_issuer_name(certificate)), ")");
    default:
      return absl::StrCat(whose, ": ", ::X509_verify_cert_error_string(error));
  }
}

std::string session_fault() {
  const auto error = ::ERR_peek_error();
  ::ERR_clear_error();
  const int reason = ERR_GET_REASON(error);
  if (ERR_GET_LIB(error) == ERR_LIB_SSL) {
    if (reason >= SSL_AD_REASON_OFFSET) {
      const int alert = reason - SSL_AD_REASON_OFFSET;
      const char* text = alert_text(alert);
      return absl::StrCat("the peer refuses: ",
                          text != nullptr ? text : ::SSL_alert_desc_string_long(alert));
    }
    switch (reason) {
      case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
        return "the peer has no certificate";
      case SSL_R_WRONG_VERSION_NUMBER:
      case SSL_R_HTTP_REQUEST:
      case SSL_R_HTTPS_PROXY_REQUEST:
        return "the peer speaks no TLS";
      case SSL_R_UNSUPPORTED_PROTOCOL:
        return "the peer speaks no TLS of version 1.2 or later";
      case SSL_R_DECRYPTION_FAILED_OR_BAD_RECORD_MAC:
        return "bytes of the peer were changed on the way";
      default:
        break;
    }
  }
  const char* text = ::ERR_reason_error_string(error);
  return absl::StrCat("TLS failed: ", text != nullptr ? text : "for an unknown reason");
}

bool is_failure_to_agree() {
  const auto error = ::ERR_peek_error();
  const int reason = ERR_GET_REASON(error);
  return ERR_GET_LIB(error) == ERR_LIB_SSL &&
         (reason == SSL_R_NO_SUITABLE_SIGNATURE_ALGORITHM || reason == SSL_R_NO_SHARED_CIPHER ||
          reason == SSL_AD_REASON_OFFSET + SSL_AD_HANDSHAKE_FAILURE);
}

std::string file_fault(const std::string& what) {
  const auto error = ::ERR_peek_error();
  ::ERR_clear_error();
  const int reason = ERR_GET_REASON(error);
  if (ERR_SYSTEM_ERROR(error)) return std::strerror(reason);
  // Nobody is asked for a passphrase, and OpenSSL calls that so, by the format of the file.
  if (reason == ERR_R_INTERRUPTED_OR_CANCELLED || reason == PEM_R_BAD_PASSWORD_READ)
    return "it is encrypted with a passphrase";
  const char* text = ::ERR_reason_error_string(error);
  return absl::StrCat("it has no usable ", what, " in PEM (", text != nullptr ? text : "nothing",
                      ")");
}

}  // namespace troupe
