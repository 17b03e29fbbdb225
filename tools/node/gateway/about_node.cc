#include "tools/node/gateway/about_node.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/operations/status/status_json.h"
#include "caf/send.hpp"
#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/reply_form.h"
#include "tools/node/resp/writer.h"

namespace troupe::tools {
namespace {

std::string bulk(const std::string& text) {
  std::string reply;
  resp::append_bulk(reply, text);
  return reply;
}

// The numbers in an array of them; none after a failure.
std::vector<int64_t> numbers_in(const outcome& o) {
  std::vector<int64_t> all;
  if (o.code != raft_errc::none || o.results.empty()) return all;
  for (const auto reply : resp::replies_in(*o.results.begin()))
    kv::parse_integer(reply.substr(1, reply.size() - 3), all.emplace_back());
  return all;
}

}  // namespace

about_node::about_node(caf::io::broker* self, server_actor server, duration deadline, options o)
    : self_(self),
      server_(std::move(server)),
      deadline_(deadline),
      options_(std::move(o)),
      members_(self, server_, options_.master_names),
      started_(self->clock().now()) {}

void about_node::ask(const redis::action& a, port_kind asked_at, told tell, failed fail) {
  switch (a.admin) {
    case redis::admin_request::info:
      return inform(a.argument, asked_at, std::move(tell), std::move(fail));
    case redis::admin_request::clients:
      return tell(bulk(options_.client_list(a.argument)));
    case redis::admin_request::load_users:
      return load_users(std::move(tell));
    case redis::admin_request::reset_stats:
      return reset_statistics(std::move(tell));
    case redis::admin_request::log_hash:
      return hash_log_up_to(log_index(a.argument), std::move(tell), std::move(fail));
    case redis::admin_request::members:
      return show(/*members=*/true, std::move(tell), std::move(fail));
    case redis::admin_request::role:
    case redis::admin_request::sentinel:
    case redis::admin_request::wait:
    case redis::admin_request::wait_aof:
      return members_.ask(a, asked_at, std::move(tell), std::move(fail));
    default:
      return show(/*members=*/false, std::move(tell), std::move(fail));
  }
}

void about_node::hash_log_up_to(log_index index, told tell, failed fail) {
  self_->request(server_, deadline_, hash_log{index})
      .then(
          [tell](const log_hash& h) {
            tell(h.hash ? bulk(absl::StrCat(absl::Hex(*h.hash, absl::kZeroPad16))) : "$-1\r\n");
          },
          fail);
}

void about_node::show(bool members, told tell, failed fail) {
  self_->request(server_, deadline_, status_request{})
      .then(
          [this, tell, members](const status& s) {
            tell(bulk(members ? members_json(s) : status_json(s, options_.machine)));
          },
          fail);
}

// Asks for the status, then for the number of keys. A node without a state has none.
void about_node::inform(uint64_t sections, port_kind asked_at, told tell, failed fail) {
  const bool has_roles = options_.followers_as_replicas || asked_at == port_kind::sentinel;
  const auto finish = [=, this](const std::vector<status>& answers, const outcome& o) {
    const node_facts facts{
        answers.front(),
        options_.count_traffic(),
        numbers_in(o),
        self_->clock().now() - started_,
        asked_at,
        asked_at == port_kind::sentinel ? options_.sentinel_port : options_.port,
        has_roles ? std::optional(members_.view_of(answers, asked_at)) : std::nullopt,
        options_.master_names,
        statistics_since_reset()};
    tell(bulk(info_text(facts, sections)));
  };
  const auto on_answers = [this, finish](const std::vector<status>& answers) {
    count_keys([finish, answers](const outcome& o) { finish(answers, o); });
  };
  members_.survey(has_roles ? about_members::scope::all : about_members::scope::this_node,
                  on_answers, std::move(fail));
}

// It also makes the machine update its gauge.
void about_node::count_keys(std::function<void(const outcome&)> then) {
  read question{request_id(), {}, read_mode::stale};
  question.queries.add(redis::encoded(kv::op::keyspace, {}));
  self_->request(server_, deadline_, std::move(question))
      .then([then](const outcome& o) { then(o); }, [then](const caf::error&) { then({}); });
}

void about_node::reset_statistics(told tell) {
  count_keys([this, tell = std::move(tell)](const outcome&) {
    at_reset_ = statistics_of(options_.count_traffic());
    tell(std::string(resp::ok_reply));
  });
}

statistics about_node::statistics_since_reset() {
  auto all = statistics_of(options_.count_traffic());
  for (size_t i = 0; i < at_reset_.size(); ++i) {
    // On RocksDB, the machine counts from 0 after it has loaded a snapshot.
    if (all[i].second < at_reset_[i].second) at_reset_[i].second = 0;
    all[i].second -= at_reset_[i].second;
  }
  return all;
}

// The thread that reads may outlive the node if the disk hangs, so it has an address only.
void about_node::load_users(told tell) {
  const auto load = ++last_load_;
  loads_.emplace(load, about_node::load{self_->clock().now() + deadline_, std::move(tell)});
  options_.users->reload([to = self_->address(), load](const absl::Status& s) {
    if (const auto gateway = caf::actor_cast<caf::actor>(to))
      caf::anon_send(gateway, loaded_atom(), load, std::string(s.message()));
  });
}

void about_node::on_loaded(uint64_t load, const std::string& why) {
  if (auto done = loads_.extract(load))
    done.mapped().tell(why.empty() ? std::string(resp::ok_reply) : resp::error_reply("ERR " + why));
}

void about_node::look(instant now) {
  while (!loads_.empty() && loads_.begin()->second.until <= now)
    loads_.extract(loads_.begin())
        .mapped()
        .tell(
            resp::error_reply("UNKNOWN the disk does not respond; it may or may not take effect"));
}

}  // namespace troupe::tools
