// A state machine on a durable node. The line "color=red" writes, and "color" reads.
#include <iostream>
#include <map>

#include <caf/exec_main.hpp>
#include <troupe/actors/member.h>
#include <troupe/actors/service.h>

class dictionary final : public troupe::machine {
 public:
  // Every node applies the same commands in the same order, and adds one result for each.
  void apply(troupe::log_index /*first*/, troupe::frames_view commands,
             troupe::frames& results) override {
    for (const std::string_view command : commands) {
      const size_t equals = command.find('=');
      if (equals != std::string_view::npos)
        values_[std::string(command.substr(0, equals))] = command.substr(equals + 1);
      results.add(equals != std::string_view::npos ? "OK" : "malformed");
    }
  }
  void query(std::string_view key, troupe::frames& results) override {
    const auto found = values_.find(key);
    results.add(found == values_.end() ? "(none)" : found->second);
  }

 private:
  std::map<std::string, std::string, std::less<>> values_;
};

void read_lines(troupe::raft node) {
  for (std::string line; std::getline(std::cin, line);) {
    node.wait(troupe::until::leader_known(), std::chrono::seconds(10)).get();
    const bool is_write = line.find('=') != std::string::npos;
    const troupe::reply reply = is_write ? node.write(line).get() : node.read(line).get();
    std::cout << (reply.ok() ? reply.result : std::string(to_string(reply.code))) << std::endl;
  }
}

void caf_main(caf::actor_system& system, const troupe::host_config& config) {
  const auto options = troupe::value_or_exit(troupe::options_of(config));
  const auto node =
      troupe::value_or_exit(troupe::start_member(system, options, std::make_shared<dictionary>()));
  troupe::run_until_stopped(node, {.console = [&] { read_lines(node); }});  // or until SIGTERM
}
CAF_MAIN()
