#include "testing/redis/queue.h"

#include <map>

namespace troupe::sim {
namespace {

using std::chrono::milliseconds;

}  // namespace

void queue::begin(redis_client& who, std::function<void()> done) {
  if (who.chance().chance(0.5))
    push(who, done);
  else
    pop(who, done);
}

void queue::push(redis_client& who, const std::function<void()>& done) {
  const auto element = std::to_string(++elements_);
  who.ask("RPUSH " + key_ + ' ' + element, patience, [this, element, done](const answer& a) {
    if (a.outcome() == answer::fate::done) pushed_.push_back({element, a.asked, a.came});
    if (a.outcome() == answer::fate::refused) {
      refused_.insert(element);
      require(!popped_.contains(element),
              "element " + element + " of " + key_ + " was refused, and a client has it");
    }
    done();
  });
}

void queue::pop(redis_client& who, const std::function<void()>& done) {
  const auto waits = milliseconds(who.chance().between(10, 800));
  const auto command =
      (keeps_ ? "BLMOVE " + key_ + ' ' + taken_ + " LEFT RIGHT" : "BLPOP " + key_) + " 0." +
      std::to_string(1000 + waits.count()).substr(1);
  who.ask(command, waits + milliseconds(500), [this, done](const answer& a) {
    const auto* const r = a.last();
    if (a.outcome() == answer::fate::unknown) ++doubtful_;
    if (a.outcome() == answer::fate::done && r->type != REDIS_REPLY_NIL)
      on_element(text_of(r->type == REDIS_REPLY_ARRAY ? r->element[1] : r), a);
    done();
  });
}

void queue::on_element(const std::string& element, const answer& a) {
  require(popped_.insert(element).second,
          "element " + element + " of " + key_ + " reaches two clients");
  require(!refused_.contains(element),
          "element " + element + " of " + key_ + " was refused, and a client has it");
  note_success(a);
}

void queue::inspect(const lists& left) {
  auto all = left(taken_);
  const size_t gone = all.size();
  for (auto& element : left(key_)) all.push_back(std::move(element));
  std::map<std::string, size_t> place;
  for (size_t i = 0; i < all.size(); ++i)
    require(place.emplace(all[i], i).second,
            "element " + all[i] + " of " + key_ + " is there twice");
  size_t lost = 0;
  for (const auto& p : pushed_)
    lost += place.contains(p.element) || popped_.contains(p.element) ? 0 : 1;
  require(lost <= (keeps_ ? 0 : doubtful_),
          key_ + " has lost " + std::to_string(lost) + " elements");
  if (!keeps_) return;
  for (const auto& element : popped_)
    require(place.contains(element) && place[element] < gone,
            "element " + element + " of " + key_ + " was given to a client and is not gone");
  // What was pushed later leaves later.
  for (const auto& a : pushed_)
    for (const auto& b : pushed_)
      require(a.came >= b.asked || place[a.element] < place[b.element],
              "element " + b.element + " of " + key_ + " has overtaken " + a.element);
}

}  // namespace troupe::sim
