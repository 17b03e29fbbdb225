#include "actors/entities/handle/key_router.h"

#include <memory>
#include <string>
#include <utility>

#include "actors/entities/handle/change_reader.h"
#include "actors/entities/handle/page_merger.h"
#include "actors/entities/program/keys.h"
#include "actors/programs/sessions/idempotent_message.h"
#include "actors/runtime/compat/proxy.h"
#include "caf/actor_cast.hpp"
#include "caf/actor_config.hpp"
#include "caf/actor_system.hpp"
#include "caf/event_based_actor.hpp"

namespace troupe::entity_detail {
namespace {

// The state of an actor that answers one listing. Its requests need no timeout, since a front
// answers each request within its own timeout.
template <class Query>
class listing : public std::enable_shared_from_this<listing<Query>> {
 public:
  using page_type = typename page_merger<Query>::page_type;

  listing(caf::event_based_actor* self, caf::actor front, page_merger<Query> merger)
      : self_(self), front_(std::move(front)), merger_(std::move(merger)) {}

  void advance() {
    const auto requests = merger_.next_requests();
    if (requests.empty()) return promise_.deliver(std::move(merger_).page());
    awaited_pages_ = requests.size();
    for (const auto& [shard, request] : requests)
      self_->request(front_, caf::infinite, shard, request)
          .then(
              [this, kept = this->shared_from_this(), shard](page_type& page) {
                merger_.add(shard, std::move(page));
                if (--awaited_pages_ == 0) advance();
              },
              [this, kept = this->shared_from_this()](const caf::error& why) {
                if (promise_.pending()) promise_.deliver(why);
              });
  }

 private:
  caf::event_based_actor* const self_;
  const caf::actor front_;
  caf::response_promise promise_ = self_->make_response_promise();
  page_merger<Query> merger_;
  size_t awaited_pages_ = 0;
};

template <class Query>
caf::behavior lister(caf::event_based_actor* self, const caf::actor& front, size_t shards) {
  return {[self, front, shards](const Query& m) {
    std::make_shared<listing<Query>>(self, front, page_merger(m, shards))->advance();
    return caf::delegated<typename listing<Query>::page_type>();
  }};
}

bool is_for_entity(const auto& m) {
  return m.size() == 2 && m.template match_element<std::string>(0);
}

// A front takes `(key, message)`, and from a lister or change_reader `(shard, query)`.
size_t shard_of_request(const compat::content& m, size_t shards) {
  return is_for_entity(m) ? shard_of(m.get_as<std::string>(0), shards)
                          : m.get_as<uint64_t>(0) % shards;
}

class key_router final : public compat::proxy, public front_proxy {
 public:
  struct parts {
    caf::actor front;
    size_t shards = 0;
    std::shared_ptr<void> kept;
    const feed_type* feed = nullptr;  // may be null
  };

  static caf::actor start(const parts& p) {
    const auto router = compat::make_proxy<key_router>(p.front.home_system(), p);
    compat::end_with(router, p.front);
    return caf::actor_cast<caf::actor>(router);
  }

  key_router(caf::actor_config& config, parts p) : proxy(config), parts_(std::move(p)) {}

  const caf::actor& own_front() const override { return parts_.front; }
  caf::actor with_front(caf::actor other) const override {
    return start({std::move(other), parts_.shards, parts_.kept, parts_.feed});
  }

 private:
  void forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
               compat::context* where) override {
    // Only a request for an entity has a use for an idempotency key.
    if (const auto* inner = request_in(m); inner != nullptr && !is_for_entity(*inner))
      m = caf::message(*inner);
    const auto* inner = request_in(m);
    const auto& request = inner != nullptr ? *inner : m;
    if (auto why = check(request)) {
      if (sender) compat::enqueue(sender, nullptr, id.response_id(), std::move(why), where);
    } else {
      const auto to = caf::actor_cast<caf::strong_actor_ptr>(receiver_of(request));
      compat::enqueue(to, std::move(sender), id, std::move(m), where);
    }
  }

  static caf::error check(const caf::message& m) {
    if (is_for_entity(m)) return check_key(m.get_as<std::string>(0));
    if (m.match_elements<list_entities>()) return check_listing(m.get_as<list_entities>(0));
    if (m.match_elements<list_runs>()) return check_listing(m.get_as<list_runs>(0));
    return {};
  }
  caf::actor receiver_of(const caf::message& m) {
    if (m.match_elements<list_entities>())
      return home_system().spawn(lister<list_entities>, parts_.front, parts_.shards);
    if (m.match_elements<list_runs>())
      return home_system().spawn(lister<list_runs>, parts_.front, parts_.shards);
    if (parts_.feed != nullptr && m.match_elements<read_changes>())
      return spawn_change_reader(parts_.front, parts_.shards, *parts_.feed);
    return parts_.front;
  }

  const parts parts_;
};

}  // namespace

caf::actor route_by_key(caf::actor_system& system, front::options o, std::shared_ptr<void> kept,
                        const feed_type* feed) {
  o.group_of = shard_of_request;
  const auto shards = o.groups.size();
  return key_router::start({front::start(system, std::move(o)), shards, std::move(kept), feed});
}

}  // namespace troupe::entity_detail
