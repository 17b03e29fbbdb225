#include "actors/programs/api/encoded_front.h"

#include "actors/programs/sessions/idempotent_message.h"
#include "actors/programs/typed_front.h"
#include "actors/runtime/compat/proxy.h"
#include "actors/runtime/strands.h"
#include "caf/event_based_actor.hpp"

namespace troupe {
namespace {

// The sender of one request. A front keeps each sender's order, so with one sender for all, reads
// and writes would wait for each other.
class result_receiver final : public compat::proxy {
 public:
  result_receiver(caf::actor_config& config, encoded_front::callback then)
      : proxy(config), then_(std::move(then)) {}

 private:
  // An error comes from a front that has exited.
  void forward(caf::strong_actor_ptr /*sender*/, caf::message_id /*id*/, caf::message m,
               compat::context* /*where*/) override {
    if (m.match_elements<caf::error>())
      return then_(code_of(m.get_as<caf::error>(0), raft_errc::outcome_unknown), "");
    then_(raft_errc{m.get_as<uint8_t>(0)}, std::move(m.get_mutable_as<std::string>(1)));
  }

  encoded_front::callback then_;
};

}  // namespace

encoded_front::encoded_front(const actor_description& program, front::options o) {
  auto& system = o.partner.home_system();
  o = with_program(program, std::move(o));
  o.takes_any_result = true;
  o.kinds.clear();
  for (const auto& m : program.public_messages) {
    o.kinds.push_back({.is_read = program.types.is_read.at(m.id), .type = m.id});
    if (m.awaits != 0) o.kinds.push_back({.is_read = true, .type = m.awaits});
  }
  front_ = caf::actor_cast<caf::strong_actor_ptr>(
      front::start(system, with_encoded_requests(std::move(o))));
}

// The number of a shard is the end of its name, which decides its strand
// (runtime::strand_of_group).
std::vector<encoded_front> encoded_front::of_shards(const actor_description& program,
                                                    front::options o) {
  const auto shards = std::exchange(o.groups, {});
  const auto strands = runtime::strands_of(o.partner.home_system());
  o.waves = make_shared_waves(shards.size());
  std::vector<encoded_front> all;
  for (size_t strand = 0; strand < std::min(strands, shards.size()); ++strand) {
    const runtime::strand_scope scope(strand);
    o.groups.clear();
    for (size_t i = strand; i < shards.size(); i += strands) o.groups.push_back(shards[i]);
    all.emplace_back(program, o);
  }
  for (size_t i = strands; i < shards.size(); ++i)
    all.emplace_back(all[i % strands]).group_ = i / strands;
  return all;
}

std::shared_ptr<void> encoded_front::watch(watched_read read, watched_reads::callback then) const {
  return add_waiter(caf::actor_cast<caf::actor>(front_), group_, std::move(read), std::move(then));
}

void encoded_front::ask(std::string entry, const std::string& key, callback then) const {
  auto m = caf::make_message(uint64_t{group_}, std::move(entry));
  if (!key.empty()) m = idempotent_message(std::move(m), key);
  compat::enqueue(
      front_, compat::make_proxy<result_receiver>(front_->get()->home_system(), std::move(then)),
      caf::make_message_id(1), std::move(m), nullptr);
}

}  // namespace troupe
