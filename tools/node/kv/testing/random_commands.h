// Random commands of clients of the key-value machine, the same for the same seed. For tests.
#pragma once

#include <map>
#include <random>
#include <string>
#include <vector>

#include "tools/node/kv/format/entry.h"

namespace troupe::kv {

class random_commands {
 public:
  // The commands use `keys` keys. Some values are longer than `long_value`, up to twice that.
  random_commands(uint64_t seed, uint64_t keys, size_t long_value)
      : random_(seed), keys_(keys), long_value_(long_value) {}

  std::string write() {
    auto bytes = plain_write();
    if (pick(4) != 0) return bytes;
    // The next sequence of a session, or its last one again.
    const auto id = "client " + std::to_string(pick(50));
    auto& last = sequences_[id];
    if (pick(5) != 0) ++last;
    put_in_session(id, std::max<uint64_t>(1, last), bytes);
    return bytes;
  }
  std::string question() {
    const auto k = key(), other = key();
    const auto first = encode_number(static_cast<int64_t>(pick(60)) - 30);
    const auto last = encode_number(static_cast<int64_t>(pick(60)) - 30);
    switch (pick(8)) {
      case 0:
        return encoded(op::get, {k});
      case 5:
        return encoded(op::ttl, {k}, static_cast<uint8_t>(pick(4)));
      case 6:
        return encoded(op::get_range, {k, first, last});
      case 7:
        return encoded(op::type, {k});
      case 1:
        return encoded(op::mget, {k, other, k});
      case 2:
        return encoded(op::strlen, {k});
      case 3:
        return encoded(op::dbsize, {});
      default:
        return encoded(op::exists, {k, other});
    }
  }
  uint64_t pick(uint64_t below) { return random_() % below; }

 private:
  using args = std::vector<std::string_view>;

  static std::string encoded(op what, const args& a, uint8_t flags = 0) {
    std::string bytes;
    encode(what, flags, a, bytes);
    return bytes;
  }
  std::string key() { return "key " + std::to_string(pick(keys_)); }
  std::string value() {
    if (pick(3) == 0) return std::to_string(pick(3));
    const size_t size = pick(20) == 0 ? long_value_ + pick(long_value_) : pick(300);
    return std::string(size, static_cast<char>('a' + pick(26)));
  }
  std::string plain_write() {
    const auto k = key(), other = key(), v = value();
    const auto by = encode_number(static_cast<int64_t>(pick(7)) - 3);
    if (pick(3) == 0) return timed_write(k, v, other);
    if (pick(3) == 0) return collection_write(k, v);
    switch (pick(500) == 0 ? 99 : pick(10)) {
      case 99:
        return encoded(op::flush_all, {});
      case 0:
        return encoded(op::del, {k, other, k});
      case 1:
        return encoded(op::incr_by, {k, by});
      case 2:
      case 3:
        return encoded(op::append, {k, v});
      case 4:
        return encoded(op::mset, {k, v, other, v, k, "twice"});
      case 5:
        return encoded(op::getset, {k, v});
      case 6:
        return pick(2) == 0 ? encoded(op::cas, {k, v, "new"}) : encoded(op::cas_absent, {k, v});
      case 7:
        return pick(3) == 0 ? encoded(op::open_session, {}) : encoded(op::del, {k});
      default:
        return encoded(op::set, {k, v}, static_cast<uint8_t>(pick(8)));
    }
  }

  // Words of commands on few collections, which grow beyond a page. Refused like the next ones.
  std::string collection_write(const std::string& k, const std::string& v) {
    const auto n = std::to_string(pick(400)), from = std::to_string(pick(20));
    const std::string hash = "hash " + std::to_string(pick(3)), list = "list " + hash.substr(5),
                      set = "set " + hash.substr(5), zset = "zset " + hash.substr(5);
    const auto n0 = n + "0", n1 = n + "1";
    const args some[] = {{"hset", hash, n, v, n0, v},
                         {"hset", hash, n, v},
                         {"hdel", hash, n},
                         {"rpush", list, v, n},
                         {"lpush", list, n, n},
                         {"lpop", list, from},
                         {"lrem", list, "1", n},
                         {"ltrim", list, from, "200"},
                         {"sadd", set, n, n1, v},
                         {"spop", set, from},
                         {"sunionstore", "set 1", "set 0", "set 2"},
                         {"zadd", zset, n, v, from, n},
                         {"zpopmin", zset, from},
                         {"zunionstore", "zset 0", "2", "zset 1", "set 2"},
                         {"setbit", k, n, "1"},
                         {"rename", list, "list 0"},
                         {"copy", hash, "hash 1", "replace"},
                         {"blpop", list, "list 1", "0"},
                         {"bzpopmax", zset, "0"},
                         {"del", pick(2) == 0 ? hash : set}};
    const auto& words = some[pick(std::size(some))];
    if (words[0] == "del") return encoded(op::del, {words[1]});
    auto bytes = encoded(op::call, words);
    return words[0][0] == 'b' ? waiting(std::move(bytes)) : bytes;
  }

  // One of six clients waits, or has waited.
  std::string waiting(std::string command) {
    const auto client = client_number(node_id(1 + pick(2)), pick(3));
    if (pick(5) == 0) return encoded(op::leave, {encode_number(static_cast<int64_t>(client))});
    put_in_line(client, command);
    if (pick(2) == 0) command[1] = asked_before;
    return command;
  }

  // These are refused until the machine knows the time.
  std::string timed_write(const std::string& k, const std::string& v, const std::string& other) {
    const auto when = encode_number(static_cast<int64_t>(pick(300)) - 20);
    const auto offset = encode_number(static_cast<int64_t>(pick(400)));
    const auto flags = [&](uint8_t among) { return static_cast<uint8_t>(pick(256) & among); };
    switch (pick(9)) {
      case 0:
        return encoded(op::expire, {k, when}, flags(71));
      case 1:
        return encoded(op::persist, {k});
      case 2:
        return encoded(op::get_expire, {k, when}, flags(48));
      case 3:
        return encoded(op::get_del, {k});
      case 4:
        return encoded(op::del_if, {k, v});
      case 5:
        return encoded(op::mset_absent, {k, v, other, v});
      case 6:
        return encoded(op::set_range, {k, offset, v});
      case 7:
        return encoded(op::put, {k, v, when, "1"}, flags(55));
      default:
        return encoded(op::put, {k, v, when}, flags(55));
    }
  }

  std::mt19937_64 random_;
  const uint64_t keys_;
  const size_t long_value_;
  std::map<std::string, uint64_t> sequences_;
};

}  // namespace troupe::kv
