#include "actors/hosts/admin_threads.h"

#include <thread>
#include <utility>

#include "actors/operations/service/periodic.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/runtime/compat/thread.h"
#include "caf/scoped_actor.hpp"

namespace troupe::detail {
namespace {

class real_threads final : public admin_threads {
  absl::Status launch(caf::actor_system& system, const char* name,
                      std::function<void()> run) override {
    auto body = [held = lifetime::hold(system), run = std::move(run)] { run(); };
    return service::start_threads(
        [&] { compat::launch_thread(system, name, std::move(body)).detach(); });
  }
  instant now() const override { return std::chrono::steady_clock::now(); }
  void block_for(duration time) override { std::this_thread::sleep_for(time); }

  std::optional<admin_reply> ask(const peer_actor& host, admin_request request,
                                 duration timeout) override {
    std::optional<admin_reply> reply;
    const caf::scoped_actor self(host.home_system());
    self->request(host, timeout, std::move(request))
        .receive([&](admin_reply& got) { reply = std::move(got); }, [](const caf::error&) {});
    return reply;
  }
};

}  // namespace

std::shared_ptr<admin_threads> admin_threads::real() { return std::make_shared<real_threads>(); }

}  // namespace troupe::detail
