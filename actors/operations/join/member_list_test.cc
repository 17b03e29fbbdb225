#include "actors/operations/join/member_list.h"

#include <string>

#include <gtest/gtest.h>

namespace troupe {
namespace {

absl::StatusOr<std::string> with_port(absl::string_view host) {
  if (host.empty()) return absl::InvalidArgumentError("no host");
  return std::string(host) + ":1";
}

TEST(member_list_test, a_cluster_has_the_addresses_that_the_parser_returns) {
  const std::map<node_id, std::string> expected{{node_id(1), "a:1"}, {node_id(2), "b=c:1"}};
  EXPECT_EQ(parse_cluster(" 2=b=c , 1 =a, ", with_port).value(), expected);
}

TEST(member_list_test, a_refusal_names_the_mistake) {
  for (const auto& [list, why] : {std::pair{"1=a,2", "'2' is not ID=HOST:PORT"},
                                  {"0=a", "'0=a' is not ID=HOST:PORT"},
                                  {"1=", "no host"},
                                  {"1=a,1=b", "node 1 is listed twice"},
                                  {"1=a,2=a", "has a:1 twice"}})
    EXPECT_EQ(parse_cluster(list, with_port).status(), absl::InvalidArgumentError(why));
}

}  // namespace
}  // namespace troupe
