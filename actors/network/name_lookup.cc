#include "actors/network/name_lookup.h"

#include <string>
#include <system_error>
#include <thread>

#include "actors/protocol/messages/lifetime.h"

namespace troupe {
namespace {

name_lookup::addresses call_resolver(const endpoint& name, int flags) {
  const addrinfo hints{.ai_flags = flags, .ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  const int error =
      ::getaddrinfo(name.host.c_str(), std::to_string(name.port).c_str(), &hints, &found);
  if (error != 0) return absl::UnavailableError(::gai_strerror(error));
  return std::shared_ptr<addrinfo>(found, &::freeaddrinfo);
}

}  // namespace

name_lookup::name_lookup(const endpoint& name) {
  const auto promise = std::make_shared<std::promise<addresses>>();
  answer_ = promise->get_future();
  if (auto numeric = call_resolver(name, AI_NUMERICHOST); numeric.ok()) {
    promise->set_value(std::move(numeric));
    return;
  }
  try {
    std::thread([promise, name] { promise->set_value(call_resolver(name, 0)); }).detach();
  } catch (const std::system_error&) {  // the process has no thread left
    promise->set_value(call_resolver(name, 0));
  }
}

name_lookup::addresses name_lookup::await(caf::actor_system* system) {
  constexpr std::chrono::milliseconds interval(100);
  while (answer_.wait_for(interval) != std::future_status::ready)
    if (system != nullptr && lifetime::is_ending(*system))
      return absl::CancelledError("the actor system ends");
  return answer_.get();
}

}  // namespace troupe
