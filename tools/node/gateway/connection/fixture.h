// For tests of a session: shows actions as text, and gives a session a budget of its own.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/node/gateway/connection/connection.h"
#include "tools/node/gateway/lua_runner.h"
#include "tools/node/kv/machine.h"

namespace troupe::redis {

// A run as text: its kind, then the number of its commands.
inline std::string shape(const action& a) {
  static constexpr char names[] = {'P', 'R', 'A'};
  return names[static_cast<int>(a.what)] + std::to_string(a.commands.size());
}

inline std::string shapes(const std::vector<action>& actions) {
  std::string text;
  for (const action& a : actions) text += (text.empty() ? "" : " ") + shape(a);
  return text;
}

// A session that shares its budget with no other.
struct own_budget {
  budget all{SIZE_MAX};
};
class lone_connection : own_budget, public connection {
 public:
  explicit lone_connection(uint64_t id, connection_limits limits = {},
                           const current_users* users = nullptr)
      : connection(
            {.id = id, .number = id}, limits, all, [] {}, users) {}
};

inline frames replies(uint32_t count, std::string_view reply) {
  frames all;
  for (uint32_t i = 0; i < count; ++i) all.add(reply);
  return all;
}

// A session in front of a machine that does all at once.
class served_connection {
 protected:
  // A script's time limit is real time, which by default no busy machine reaches.
  explicit served_connection(log_time now = log_time(1),
                             std::chrono::milliseconds script_timeout = std::chrono::minutes(2))
      : services_{std::make_shared<kv::message_feed>(), std::make_shared<kv::slow_log>(),
                  make_lua_runner(script_timeout)},
        now_(now) {
    machine_.set_time(now);
    machine_.set_version(kv::kv_versions.newest);
  }
  void set_version(uint64_t version) { machine_.set_version(machine_version(version)); }

  // What the client reads when it sends these lines.
  std::string say(const std::string& lines) { return say(connection_, lines); }
  std::string say(connection& client, const std::string& lines) {
    client.on_bytes(lines);
    for (auto actions = client.take_actions(); !actions.empty(); actions = client.take_actions()) {
      for (const action& a : actions) {
        shapes_ += shape(a) + " ";
        const auto results = results_of(a);
        client.who().last_written = next_ - 1;
        client.on_results(a.id, results);
      }
    }
    client.on_sent();
    return client.take_output();
  }

  lone_connection connection_{1};
  const std::shared_ptr<kv::memory_gauge> gauge_ = std::make_shared<kv::memory_gauge>();
  std::string shapes_;  // of all that the node was asked

  const kv::services services_;
  log_time now_;

  frames evaluate(frames_view commands) {
    frames replacements;
    machine_.evaluate({now_}, commands, replacements);
    return replacements;
  }
  frames apply(frames_view commands) {
    frames results;
    machine_.set_time(now_);
    machine_.apply(next_, commands, results);
    next_ += commands.size();
    return results;
  }
  frames results_of(const action& a) {
    frames results;
    if (a.what == action::kind::propose) {
      return apply(a.has_scripts ? evaluate(a.commands) : a.commands);
    }
    for (const std::string_view question : a.commands) {
      frames answer;
      machine_.query(question, answer);
      if (results.bytes().size() + answer.bytes().size() > a.most) break;
      results.add_all(answer);
    }
    return results;
  }

 private:
  kv::machine machine_{nullptr, gauge_, services_};
  log_index next_{1};
};

}  // namespace troupe::redis
