// Calls the accounts of subscriptions.cc, whose raft port is its argument.
#include <print>

#include "subscriptions.h"

int main(int argc, char** argv) {
  const troupe::entity_client<account> accounts({argc > 1 ? argv[1] : "127.0.0.1:7201"});
  std::println("{}", accounts["bob"].credit(50).get().value());
  if (const auto paid = accounts["bob"].debit(1000).get(); !paid)
    std::println("{}", paid.error().text);
}
