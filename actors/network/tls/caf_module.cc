#include "actors/network/tls/caf_module.h"

#include <memory>
#include <mutex>

#include <openssl/err.h>
#include <openssl/ssl.h>

namespace troupe {
namespace {

thread_local bool clears_errors = false;

}  // namespace

std::string tls_client_hello() {
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(SSL_CTX_new(TLS_client_method()),
                                                                  SSL_CTX_free);
  const std::unique_ptr<SSL, decltype(&SSL_free)> session(
      context ? SSL_new(context.get()) : nullptr, SSL_free);
  if (!session) return {};
  SSL_set_bio(session.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_connect(session.get());
  char* bytes = nullptr;
  const auto size = BIO_get_mem_data(SSL_get_wbio(session.get()), &bytes);
  return size > 0 ? std::string(bytes, size) : std::string();
}

bool begins_tls_record(std::string_view bytes) {
  return bytes.starts_with(char{SSL3_RT_HANDSHAKE}) || bytes.starts_with(char{SSL3_RT_ALERT});
}

void isolate_errors_of_tls_sessions() {
  static std::once_flag once;
  std::call_once(once, [] {
    SSL_get_ex_new_index(0, nullptr, nullptr, nullptr,
                         [](void*, void*, CRYPTO_EX_DATA*, int, long, void*) {
                           if (clears_errors) ERR_clear_error();
                         });
    SSL_CTX_get_ex_new_index(
        0, nullptr,
        [](void* context, void*, CRYPTO_EX_DATA*, int, long, void*) {
          // CAF reads from the other connections before it frees the session
          // of a lost one, so the mere end of one must queue no error.
          if (clears_errors)
            SSL_CTX_set_options(static_cast<SSL_CTX*>(context), SSL_OP_IGNORE_UNEXPECTED_EOF);
        },
        nullptr, nullptr);
  });
  clears_errors = true;
}

}  // namespace troupe
