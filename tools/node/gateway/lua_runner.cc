#include "tools/node/gateway/lua_runner.h"

#include <optional>
#include <string>
#include <utility>

#include "tools/node/gateway/access/required_rights.h"
#include "tools/node/lua/interpreter.h"
#include "tools/node/resp/text.h"

namespace troupe::redis {
namespace {

// As a reply. The machine refuses what is no command.
std::string_view refusal_for(const user& who, words command) {
  const permission* p = find_permission(command);
  if (p == nullptr) return {};
  if (!who.may_run(*p))
    return "-ERR The user executing the script can't run this command or subcommand\r\n";
  required_rights needs;
  needs.add(*p, command);
  if (needs.held_by(who)) return {};
  return p->is_in(kv::in("pubsub"))
             ? "-ERR The user executing the script can't publish to the channel mentioned in the "
               "command\r\n"
             : "-ERR The user executing the script can't access at least one of the keys mentioned "
               "in the command arguments\r\n";
}

class lua_runner final : public kv::script_runner {
 public:
  explicit lua_runner(std::chrono::milliseconds time_limit) : time_limit_(time_limit) {}

  std::chrono::milliseconds time_limit() const override { return time_limit_; }

  outcome run(const script& s, on_command execute) override {
    adopt(s.rules);
    const auto checked = [&](words command) -> std::optional<std::string_view> {
      const auto refusal = s.rules.empty() ? "" : refusal_for(user_, command);
      return refusal.empty() ? execute(command) : refusal;
    };
    auto done = lua_.run({s.source, s.keys, s.args, s.seed}, checked);
    return {std::move(done.reply), done.aborted, lua::declares_allow_oom(s.source)};
  }

 private:
  // A rule of a later version is not understood, and the user may do nothing then.
  void adopt(std::string_view rules) {
    if (rules.empty() || rules == rules_) return;
    rules_ = rules;
    user_ = user("");
    while (!rules.empty())
      if (const auto rule = cut(rules, " "); rule.empty() || !user_.apply(rule).empty())
        return void(user_ = user(""));
  }

  const std::chrono::milliseconds time_limit_;
  lua::interpreter lua_{{.time = time_limit_}};
  std::string rules_;
  user user_{""};
};

}  // namespace

std::shared_ptr<kv::script_runner> make_lua_runner(std::chrono::milliseconds time_limit) {
  return std::make_shared<lua_runner>(time_limit);
}

}  // namespace troupe::redis
