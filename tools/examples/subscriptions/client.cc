// A process without a host: it credits an account, and waits until that has less than 100 cents.
#include <print>

#include "subscriptions.h"

int main(int argc, char** argv) {
  const troupe::entity_client<account> accounts({argc > 1 ? argv[1] : "127.0.0.1:7201"});
  std::println("{}", accounts["ann"].credit(100).get().value());

  const auto is_low = [](int64_t cents) { return cents < 100; };
  const auto left = accounts.with_wait(std::chrono::seconds(30), is_low)["ann"].view().get();
  std::println("{}", left ? std::to_string(*left) : left.error().text);
}
