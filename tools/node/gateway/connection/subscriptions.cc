#include "tools/node/gateway/connection/subscriptions.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "tools/node/gateway/connection/monitor_line.h"
#include "tools/node/kv/types/glob.h"
#include "tools/node/resp/writer.h"

namespace troupe::redis {
namespace {

using kv::topic_kind;

// With more declarations in flight, changes gather for the next.
constexpr uint64_t most_in_flight = 4;
constexpr std::string_view no_leader =
    "-NOLEADER no leader can be reached; nothing happened, try again\r\n";
constexpr size_t most_held = 32 << 20;
// For so many ticks, the end of a subscription waits for its last messages.
constexpr int max_ticks_behind = 10;
// An announcement has no place in the log, and no subscription begins after it.
constexpr log_index after_all_entries{UINT64_MAX};

topic_kind topic_kind_of(std::string_view command) {
  if (command[0] == 'p') return topic_kind::pattern;
  return command == "ssubscribe" || command == "sunsubscribe" ? topic_kind::shard
                                                              : topic_kind::channel;
}

std::string begin_push(int protocol, int elements, std::string_view kind) {
  std::string out = (protocol == 2 ? "*" : ">") + std::to_string(elements) + "\r\n";
  resp::append_bulk(out, kind);
  return out;
}

// Shard channels are counted apart from the others.
void append_count(const client& who, topic_kind kind, std::string& out) {
  const int64_t shards = who.shard_channels;
  resp::append_integer(out, kind == topic_kind::shard ? shards : std::ssize(who.topics) - shards);
}

std::string confirmation(const client& who, std::string_view command, std::string_view name) {
  auto out = begin_push(who.protocol, 3, command);
  resp::append_bulk(out, name);
  append_count(who, topic_kind_of(command), out);
  return out;
}

void answer(connection& c, ticket id, std::string_view reply) {
  frames one;
  one.add(reply);
  c.on_results(id, one);
  c.wake();
}

}  // namespace

subscriptions::subscriptions(node_id node, std::shared_ptr<commons> shared, proposer propose)
    : node_(node), shared_(std::move(shared)), propose_(std::move(propose)) {}

// -- clients --------------------------------------------------------------------------------------

void subscriptions::change(connection& c, const action& a) {
  kv::arguments args(*a.commands.begin());
  const auto command = args.take();
  std::vector<std::string_view> names;
  while (!args.done()) names.push_back(args.take());
  if (command == "monitor") {
    answer(c, a.id, resp::ok_reply);
    return set_monitor(c, true);
  }
  if (command == "reset") {
    drop(c);
    return answer(c, a.id, "+RESET\r\n");
  }

  pending p{a.id, declared_ + 1, !command.ends_with("unsubscribe")};
  p.reply =
      p.adds ? subscribe(c, command, names, p.topics) : unsubscribe(c, command, names, p.topics);
  if (p.topics.empty()) return answer(c, a.id, p.reply);
  for (const auto& topic : p.topics) ++topics_.at(topic).by_client.at(c.who().id).changes;
  auto& own = waiting_[c.who().id];
  own.of = &c;
  own.changes.push_back(std::move(p));
  declare();
}

std::string subscriptions::subscribe(connection& c, std::string_view command, words names,
                                     std::vector<std::string>& added) {
  if (!shared_->machine.feed) return "-ERR this node has no channels\r\n";
  const auto kind = topic_kind_of(command);
  size_t bytes = bytes_;
  for (const auto name : names) {
    if (name.size() > (kind == topic_kind::pattern ? kv::max_pattern_bytes : kv::max_key_bytes))
      return "-ERR a channel is longer than 65536 bytes, or a pattern longer than 1024\r\n";
    bytes += name.size() + kv::channels::overhead;
  }
  if (bytes > kv::channels::most_bytes)
    return "-ERR the subscriptions at this node take more than 16 MiB\r\n";
  shared_->machine.feed->has_subscribers = true;
  std::string reply;
  for (const auto name : names) {
    if (const auto topic = kv::topic_of(kind, name); c.who().topics.insert(topic).second) {
      audience& all = topics_[topic];
      all.by_client[c.who().id].of = &c;
      ++all.count;
      c.who().shard_channels += kind == topic_kind::shard ? 1 : 0;
      added.push_back(topic);
      bytes_ += name.size() + kv::channels::overhead;
      changed_.insert(topic);
    }
    reply += confirmation(c.who(), command, name);
  }
  return reply;
}

std::string subscriptions::unsubscribe(connection& c, std::string_view command, words names,
                                       std::vector<std::string>& removed) {
  const auto kind = topic_kind_of(command);
  std::vector<std::string> topics;
  for (const auto name : names) topics.push_back(kv::topic_of(kind, name));
  for (auto at = c.who().topics.begin(); names.empty() && at != c.who().topics.end(); ++at)
    if (topic_kind((*at)[0]) == kind) topics.push_back(*at);
  std::string reply;
  for (const auto& topic : topics) {
    if (uncount(c, topic)) removed.push_back(topic);
    reply += confirmation(c.who(), command, std::string_view(topic).substr(1));
  }
  if (!topics.empty()) return reply;
  reply = begin_push(c.who().protocol, 3, command).append(resp::nil_reply);
  append_count(c.who(), kind, reply);
  return reply;
}

// Returns whether the client had the topic.
bool subscriptions::uncount(connection& c, const std::string& topic) {
  if (c.who().topics.erase(topic) == 0) return false;
  c.who().shard_channels -= topic_kind(topic[0]) == topic_kind::shard ? 1 : 0;
  --topics_.at(topic).count;
  bytes_ -= topic.size() - 1 + kv::channels::overhead;
  changed_.insert(topic);
  return true;
}

void subscriptions::erase(const connection& c, const std::string& topic) {
  const auto found = topics_.find(topic);
  if (found == topics_.end()) return;
  found->second.by_client.erase(c.who().id);
  if (found->second.by_client.empty()) topics_.erase(found);
  shared_->machine.feed->has_subscribers = !topics_.empty();
}

void subscriptions::drop(connection& c) {
  set_monitor(c, false);
  for (const auto& topic : std::set(c.who().topics)) {
    uncount(c, topic);
    erase(c, topic);
  }
  if (const auto own = waiting_.extract(c.who().id))
    for (const auto& p : own.mapped().changes) {
      for (const auto& topic : p.topics) erase(c, topic);
      answer(c, p.id, p.reply);
    }
  if (!changed_.empty()) declare();
}

void subscriptions::set_monitor(connection& c, bool on) {
  if (std::exchange(c.who().monitors, on) == on) return;
  if (on)
    monitors_[c.who().id] = &c;
  else
    monitors_.erase(c.who().id);
  if (monitors_.empty()) return void(shared_->monitor = nullptr);
  shared_->monitor = [this](const client& who, words command) {
    if (const auto line = monitor_line(who, command); !line.empty())
      for (const auto& [id, monitor] : monitors_) monitor->push(line);
  };
}

// -- the cluster ----------------------------------------------------------------------------------

void subscriptions::on_tick() {
  for (auto& [id, w] : waiting_)
    if (w.changes.front().declaration <= answered_ && ++w.ticks > max_ticks_behind) w.of->cut();
  if (!topics_.empty() && (++ticks_ % 2 == 0 || !is_known_)) declare();
}

void subscriptions::declare() {
  if (declared_ - answered_ >= most_in_flight) return;
  if (!is_known_)
    for (const auto& [topic, clients] : topics_) changed_.insert(topic);
  const auto node = kv::encode_number(static_cast<int64_t>(node_.value));
  const std::string_view first[] = {node};
  std::string entry;
  kv::encode(kv::op::subscribers, is_known_ ? 0 : kv::complete, first, entry);
  for (const auto& topic : std::exchange(changed_, {})) {
    const auto found = topics_.find(topic);
    const auto count = kv::encode_number(found == topics_.end() ? 0 : found->second.count);
    const std::string_view both[] = {topic, count};
    kv::append_arguments(both, entry);
  }
  ++declared_;
  is_known_ = true;
  if (!propose_) {
    applied_ = log_index(1);
    return on_declared(":1\r\n");
  }
  propose_(std::move(entry), [this](std::string_view reply) { on_declared(reply); });
}

// The reply is the index of the entry; negative if the cluster had forgotten this node.
void subscriptions::on_declared(std::string_view reply) {
  ++answered_;
  int64_t index = 0;
  if (reply.starts_with(':')) kv::parse_integer(reply.substr(1, reply.size() - 3), index);
  is_known_ &= index > 0;
  for (auto& [id, w] : waiting_)
    for (pending& p : w.changes) {
      if (p.declaration != answered_) continue;
      p.at = log_index(std::abs(index));
      if (p.adds && !p.at) p.reply = reply.starts_with('-') ? reply : no_leader;
    }
  advance_all();
  if (!changed_.empty() || (index < 0 && !is_known_)) declare();
}

// -- replies and messages in the order of the log -------------------------------------------------

void subscriptions::advance_all() {
  for (auto at = waiting_.begin(); at != waiting_.end();) {
    advance(at->second);
    at = at->second.changes.empty() ? waiting_.erase(at) : std::next(at);
  }
}

void subscriptions::advance(waiting_client& w) {
  for (; !w.changes.empty(); w.changes.pop_front(), w.ticks = 0) {
    const pending& p = w.changes.front();
    if (p.declaration > answered_) return;
    const auto precedes = [&](const held_message& m) {
      return p.at ? m.at < p.at : gets(*w.of, m);
    };
    while (!w.messages.empty() && precedes(w.messages.front())) push_first(w);
    if (!p.adds && applied_ < p.at) return;
    confirm(*w.of, p);
  }
  while (!w.messages.empty()) push_first(w);
}

// A subscription whose declaration has failed does not begin: the machine may be replaying old
// messages.
void subscriptions::confirm(connection& c, const pending& p) {
  for (const auto& topic : p.topics) {
    subscription& s = topics_.at(topic).by_client.at(c.who().id);
    s.since = p.adds && p.at ? std::optional(p.at) : std::nullopt;
    if (--s.changes == 0 && !s.since) {
      uncount(c, topic);
      erase(c, topic);
    }
  }
  answer(c, p.id, p.reply);
}

bool subscriptions::gets(const connection& c, const held_message& m) const {
  const auto all = topics_.find(m.topic);
  if (all == topics_.end()) return false;
  const auto own = all->second.by_client.find(c.who().id);
  return own != all->second.by_client.end() && own->second.gets(m.at);
}

void subscriptions::push_first(waiting_client& w) {
  const held_message& m = w.messages.front();
  if (gets(*w.of, m)) w.of->push(m.bytes);
  w.bytes -= m.bytes.size() + m.topic.size();
  w.messages.pop_front();
}

// -- messages -------------------------------------------------------------------------------------

// Whoever may have missed a message is disconnected, since nothing else tells a client that.
void subscriptions::deliver(const kv::message_feed::news& news) {
  for (const auto& m : news.messages) route(m, /*to_wildcards=*/true);
  if (news.gap)
    for (const auto& [topic, all] : topics_)
      for (const auto& [id, s] : all.by_client) s.of->cut();
  if (!news.declared) return;
  applied_ = news.declared;
  advance_all();
}

void subscriptions::announce(std::string channel, std::string payload) {
  route({after_all_entries, topic_kind::channel, std::move(channel), std::move(payload)},
        /*to_wildcards=*/shared_->is_sentinel);
}

void subscriptions::route(const kv::message& m, bool to_wildcards) {
  deliver(m, kv::topic_of(m.kind, m.channel));
  if (m.kind != topic_kind::channel) return;
  const auto patterns = kv::topic_of(topic_kind::pattern, {});
  for (auto at = topics_.lower_bound(patterns);
       at != topics_.end() && at->first.starts_with(patterns); ++at) {
    const auto pattern = std::string_view(at->first).substr(1);
    if ((to_wildcards || !pattern.starts_with('*')) && kv::glob_match(pattern, m.channel))
      deliver(m, at->first);
  }
}

void subscriptions::deliver(const kv::message& m, const std::string& topic) {
  const auto found = topics_.find(topic);
  if (found == topics_.end()) return;
  const bool by_pattern = topic_kind(topic[0]) == topic_kind::pattern;
  auto bytes = by_pattern ? begin_push(2, 4, "pmessage")
                          : begin_push(2, 3, m.kind == topic_kind::shard ? "smessage" : "message");
  if (by_pattern) resp::append_bulk(bytes, std::string_view(topic).substr(1));
  resp::append_bulk(bytes, m.channel);
  resp::append_bulk(bytes, m.payload);
  for (const auto& [id, s] : found->second.by_client) {
    bytes[0] = s.of->who().protocol == 2 ? '*' : '>';
    const auto waits = waiting_.find(id);
    if (waits == waiting_.end()) {
      if (s.gets(m.at)) s.of->push(bytes);
    } else if ((waits->second.bytes += bytes.size() + topic.size()) > most_held) {
      s.of->cut();
    } else {
      auto& held = waits->second.messages;
      const auto is_earlier = [&](const held_message& other) { return other.at <= m.at; };
      held.insert(std::ranges::partition_point(held, is_earlier), {m.at, topic, bytes});
    }
  }
}

}  // namespace troupe::redis
