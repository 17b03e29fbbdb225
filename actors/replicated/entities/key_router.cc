#include "actors/replicated/entities/key_router.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <string>
#include <utility>

#include "actors/replicated/entities/change_reader.h"
#include "actors/replicated/entities/keys.h"
#include "actors/replicated/sessions/front.h"
#include "actors/replicated/sessions/idempotent_message.h"
#include "actors/runtime/compat/proxy.h"
#include "caf/actor_cast.hpp"
#include "caf/actor_config.hpp"
#include "caf/actor_system.hpp"
#include "caf/event_based_actor.hpp"

namespace troupe::entity_detail {
namespace {

// Merges the pages of all shards into one. One page from each shard is enough, since a key that is
// among the first `limit` of all keys is also among the first `limit` of its shard.
struct page_merger {
  void add(entity_keys page) {
    auto& keys = merged.keys;
    std::ranges::move(page.keys, std::back_inserter(keys));
    std::ranges::sort(keys);
    merged.has_more |= page.has_more || keys.size() > limit;
    keys.resize(std::min(keys.size(), limit));
    if (--awaited_pages == 0 && promise.pending()) promise.deliver(std::move(merged));
  }
  void fail(const caf::error& why) {
    if (promise.pending()) promise.deliver(why);
  }

  caf::response_promise promise;
  size_t limit = 0, awaited_pages = 0;
  entity_keys merged = {};
};

// An actor that answers one listing. Its requests need no timeout, since a front answers each
// request within its own timeout.
caf::behavior lister(caf::event_based_actor* self, const std::vector<caf::actor>& fronts) {
  return {[self, fronts](const list_entities& m) {
    const auto merger = std::make_shared<page_merger>(
        page_merger{self->make_response_promise(), m.limit, fronts.size()});
    for (const auto& front : fronts)
      self->request(front, caf::infinite, m)
          .then([merger](entity_keys& page) { merger->add(std::move(page)); },
                [merger](const caf::error& why) { merger->fail(why); });
    return caf::delegated<entity_keys>();
  }};
}

class key_router final : public compat::proxy, public front_router {
 public:
  key_router(caf::actor_config& config, std::vector<caf::actor> fronts, std::shared_ptr<void> kept,
             const feed_type* feed)
      : proxy(config), fronts_(std::move(fronts)), kept_(std::move(kept)), feed_(feed) {}

  const std::vector<caf::actor>& fronts() const override { return fronts_; }
  caf::actor with_fronts(std::vector<caf::actor> others) const override {
    return route_by_key(std::move(others), kept_, feed_);
  }

 private:
  void forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
               compat::context* where) override {
    // Only a request for an entity has a use for an idempotency key.
    if (const auto* inner = request_in(m); inner != nullptr && !is_for_entity(*inner))
      m = caf::message(*inner);
    const auto* inner = request_in(m);
    const auto& request = inner != nullptr ? *inner : m;
    if (m.match_elements<caf::exit_msg>()) {
      for (const auto& front : fronts_)
        compat::enqueue(caf::actor_cast<caf::strong_actor_ptr>(front), sender, id, m, where);
    } else if (auto why = check(request)) {
      if (sender) compat::enqueue(sender, nullptr, id.response_id(), std::move(why), where);
    } else {
      const auto to = caf::actor_cast<caf::strong_actor_ptr>(receiver_of(request));
      compat::enqueue(to, std::move(sender), id, std::move(m), where);
    }
  }

  static bool is_for_entity(const caf::message& m) {
    return m.size() == 2 && m.match_element<std::string>(0);
  }
  static caf::error check(const caf::message& m) {
    if (is_for_entity(m)) return check_key(m.get_as<std::string>(0));
    if (m.match_elements<list_entities>()) return check_listing(m.get_as<list_entities>(0));
    return {};
  }
  // An unknown message goes to the first front, which refuses it as any other front would.
  caf::actor receiver_of(const caf::message& m) {
    if (m.match_elements<list_entities>()) return home_system().spawn(lister, fronts_);
    if (feed_ != nullptr && m.match_elements<read_changes>())
      return spawn_change_reader(fronts_, *feed_);
    return fronts_[is_for_entity(m) ? shard_of(m.get_as<std::string>(0), fronts_.size()) : 0];
  }

  const std::vector<caf::actor> fronts_;
  const std::shared_ptr<void> kept_;
  const feed_type* const feed_;  // may be null
};

}  // namespace

caf::actor route_by_key(std::vector<caf::actor> fronts, std::shared_ptr<void> kept,
                        const feed_type* feed) {
  front::share_rounds(fronts);
  const auto first = fronts.front();
  auto router = caf::actor_cast<caf::actor>(compat::make_proxy<key_router>(
      first.home_system(), std::move(fronts), std::move(kept), feed));
  first->attach_functor([address = router.address()](const caf::error& reason) {
    if (const auto running = caf::actor_cast<caf::actor>(address))
      static_cast<key_router*>(caf::actor_cast<caf::abstract_actor*>(running))
          ->kill_proxy(nullptr, reason);
  });
  return router;
}

}  // namespace troupe::entity_detail
