// Preloaded into a node by tests. Its host name is $FAKE_HOST_NAME. Names that end in ".test" are
// 127.0.0.1, the name "several" has the addresses in $FAKE_ADDRESSES, those in ".silent" never get
// an answer, other names fail with the code $FAKE_DNS_ERROR, and no name server is asked.
#include <arpa/inet.h>
#include <dlfcn.h>
#include <netdb.h>
#include <poll.h>

#include <cstdio>
#include <cstdlib>
#include <sstream>
#include <string>
#include <string_view>

extern "C" int gethostname(char* name, size_t len) noexcept {
  std::snprintf(name, len, "%s", std::getenv("FAKE_HOST_NAME"));
  return 0;
}

// With _FORTIFY_SOURCE, the headers of a newer glibc call this in its place.
extern "C" int __gethostname_chk(char* name, size_t len, size_t /*capacity*/) noexcept {
  return gethostname(name, len);
}

extern "C" int getaddrinfo(const char* name, const char* service, const addrinfo* req,
                           addrinfo** pai) {
  const std::string_view host = name == nullptr ? "" : name;
  if (host.ends_with(".silent") && (req->ai_flags & AI_NUMERICHOST) == 0) {
    std::fprintf(stderr, "no answer for %s\n", name);
    for (;;) ::poll(nullptr, 0, -1);
  }
  const auto real = reinterpret_cast<decltype(&getaddrinfo)>(::dlsym(RTLD_NEXT, "getaddrinfo"));
  if (host == "several") {
    std::istringstream all(std::getenv("FAKE_ADDRESSES"));
    for (std::string ip; all >> ip;)
      if (real(ip.c_str(), service, req, pai) == 0)
        while (*pai != nullptr) pai = &(*pai)->ai_next;
    return 0;
  }
  if (host.ends_with(".test")) return real("127.0.0.1", service, req, pai);
  if (in6_addr bytes{}; ::inet_pton(AF_INET, host.data(), &bytes) == 1 ||
                        ::inet_pton(AF_INET6, host.data(), &bytes) == 1)
    return real(name, service, req, pai);
  return std::atoi(std::getenv("FAKE_DNS_ERROR"));
}
