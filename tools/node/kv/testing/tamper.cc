// For tests: `tamper DATA_DIR KEY VALUE` sets a key in the RocksDB state of a stopped node, behind
// the back of its log.
#include <iostream>
#include <span>

#include "tools/node/kv/rocksdb_machine.h"

int main(int argc, char** argv) try {
  using namespace troupe::kv;
  const std::span args(argv, static_cast<size_t>(argc));
  if (args.size() != 4) {
    std::cerr << "usage: tamper DATA_DIR KEY VALUE\n";
    return 2;
  }
  const auto state =
      rocksdb_state::open(options_for_a_machine(), std::string(args[1]) + "/machine/state");
  if (!state.ok()) {
    std::cerr << state.status() << '\n';
    return 1;
  }
  (*state)->data().put(args[2], args[3]);
  (*state)->commit((*state)->applied());
  return (*state)->flush().ok() ? 0 : 1;
} catch (...) {
  std::cerr << "the database cannot be changed\n";
  return 1;
}
