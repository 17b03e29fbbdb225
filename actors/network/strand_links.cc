#include "actors/network/strand_links.h"

#include <array>
#include <mutex>
#include <utility>

#include "actors/runtime/compat/proxy.h"
#include "actors/runtime/strands.h"
#include "caf/actor_cast.hpp"
#include "caf/send.hpp"

namespace troupe {
namespace {

class strand_links final : public compat::proxy {
 public:
  using spawner = std::function<peer_actor(peer_actor first)>;

  strand_links(caf::actor_config& config, peer_actor first, spawner spawn)
      : compat::proxy(config), first_(std::move(first)), spawn_(std::move(spawn)) {}

  void kill_proxy(compat::context* where, caf::error reason) override {
    close({nullptr, caf::exit_reason::user_shutdown});
    compat::proxy::kill_proxy(where, std::move(reason));
  }

  // The last handle of an actor runs its destructor, so it is dropped without the lock.
  void close(const caf::exit_msg& why) {
    for (auto& strand : strands_) {
      std::unique_lock lock(strand.mutex);
      strand.is_closed = true;
      const auto link = std::exchange(strand.link, {});
      lock.unlock();
      if (link) caf::anon_send(caf::actor_cast<caf::actor>(link), why);
    }
  }

 private:
  struct of_strand {
    std::mutex mutex;
    peer_actor link;
    bool is_closed = false;
  };

  void forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
               compat::context* where) override {
    if (m.match_elements<caf::exit_msg>()) close(m.get_as<caf::exit_msg>(0));
    compat::enqueue(caf::actor_cast<caf::strong_actor_ptr>(link_of_sender()), std::move(sender), id,
                    std::move(m), where);
  }

  peer_actor link_of_sender() {
    if (runtime::strand_scope::current() == 0) return first_;
    auto& strand = strands_.at(runtime::strand_scope::current());
    const std::lock_guard lock(strand.mutex);
    if (!strand.link && !strand.is_closed) strand.link = spawn_(first_);
    return strand.link ? strand.link : first_;
  }

  const peer_actor first_;
  const spawner spawn_;
  std::array<of_strand, runtime::max_strands> strands_;
};

}  // namespace

peer_actor link_for_each_strand(caf::actor_system& system,
                                std::function<peer_actor(peer_actor first)> spawn) {
  const runtime::strand_scope scope(0);
  const auto first = spawn({});
  const auto all = compat::make_proxy<strand_links>(system, first, std::move(spawn));
  compat::end_with(all, first);
  return caf::actor_cast<peer_actor>(all);
}

}  // namespace troupe
