// An entity that sends a mail by a task (tools/docs/guide/tasks.md).
// clang-format off
#include <print>

#include <troupe/actors/reflect.h>

struct mailer {
  troupe::task_options options{.max_attempts = 3};

  bool send_mail(std::string address, const troupe::task_context& task) const {
    if (address.ends_with(".invalid")) throw std::runtime_error("no answer");
    std::println(stderr, "mail {}", task.id());
    return address.contains('@');  // false: there is no such address
  }
};

struct [[=troupe::http_api]] user {
  using workers = troupe::types<mailer>;
  std::string status = "unknown";

  std::string view() const { return status; }
  std::string sign_up(std::string address, troupe::entity_effects<user>& fx) {
    fx.run<mailer>().send_mail(address);
    return status = "sending";
  }
  void on(const troupe::response_to<^^mailer::send_mail>& r) {
    status = !r.result ? "failed" : *r.result ? "sent" : "rejected";
  }
};

int main(int argc, char** argv) { return troupe::serve<user>(argc, argv, mailer{}); }
