#include "tools/examples/zeromq_transport.h"

#include <random>

#include <troupe/actors/transport/conformance.h>

namespace troupe {
namespace {

std::unique_ptr<transport> make() { return std::make_unique<zeromq_transport>(); }

// An abstract name, since the path of a test's directory is too long for a socket.
std::string address(uint64_t number) {
  static const auto run = std::to_string(std::random_device()());
  return "ipc://@troupe-test-" + run + "-" + std::to_string(number);
}

INSTANTIATE_TEST_SUITE_P(zeromq, transport_conformance,
                         testing::Values(transport_maker{make, address}));

}  // namespace
}  // namespace troupe
