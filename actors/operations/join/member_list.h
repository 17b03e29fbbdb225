// Parses members as people type them: ID=HOST:PORT. An error is kInvalidArgument, with one line.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "proto/ids.h"

namespace troupe {

// Checks an address, and returns it as the membership will have it.
using address_parser = absl::FunctionRef<absl::StatusOr<std::string>(absl::string_view)>;

// What is between the commas, without the spaces around it. Empty items are left out.
std::vector<std::string> split_list(absl::string_view list);

absl::StatusOr<node_id> parse_id(absl::string_view word);

// No id may come twice. With `allow_id_alone`, such a word gives an empty address.
absl::StatusOr<std::map<node_id, std::string>> parse_members(std::span<const std::string> words,
                                                             address_parser parse_address,
                                                             bool allow_id_alone = false);
// The same with commas between the members. No address may come twice either.
absl::StatusOr<std::map<node_id, std::string>> parse_cluster(absl::string_view list,
                                                             address_parser parse_address);

}  // namespace troupe
