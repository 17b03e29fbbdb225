#include "testing/explore/fingerprint.h"

#include <xxhash.h>

#include "actors/core/quorum_text.h"

namespace troupe::explore {

void fingerprint::add_one(uint64_t n) { hash_ = XXH3_64bits_withSeed(&n, sizeof n, hash_); }

// Only renamings that leave the quorums as they are come into use.
void fingerprint::add_one(const entries& log) {
  add(log.size());
  for (const auto& e : log) {
    add(e.leader, e.after_restart, e.members ? e.members->configs().size() : 0);
    if (!e.members) continue;
    for (const auto& tree : e.members->configs()) add(std::hash<std::string>()(core::print(tree)));
  }
}

void fingerprint::add_one(const message& m) {
  add(m.index());
  if (const auto* v = std::get_if<vote_requests>(&m)) {
    add(v->request.wanted, v->request.last, v->request.handed_by,
        v->request.incarnation == v->request.from.value);
  } else if (const auto* a = std::get_if<vote_answer>(&m)) {
    add(message(vote_requests{a->request}), a->reply.from, a->reply.granted,
        a->reply.incarnation == a->reply.from.value);
  } else if (const auto* all = std::get_if<appends>(&m)) {
    add(all->leader, all->log, all->committed.value, all->sent);
  } else if (const auto* ack = std::get_if<acknowledgement>(&m)) {
    add(ack->from, ack->reply.session.leader, ack->reply.durable, ack->sent);
  } else if (const auto* t = std::get_if<transfer>(&m)) {
    add(t->request.to, t->request.leader, t->request.last);
  } else if (const auto* e = std::get_if<was_elected>(&m)) {
    add(e->leader);
  } else {
    add(std::get<was_committed>(m).by, std::get<was_committed>(m).log);
  }
}

}  // namespace troupe::explore
