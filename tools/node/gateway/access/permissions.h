// What access control knows about the commands: their categories, their keys, and what they do with
// these. Categories and use are those of Redis 7, so that users of a Redis server may do the same
// here.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "tools/node/kv/engine/registry.h"

namespace troupe::redis {

using kv::key_use;
using kv::words;

// A command, or one subcommand as in `client|id`.
using permission = kv::command;

// The command's own permission, or that of its subcommand; null if there is no such command.
const permission* find_permission(words command);

// Whether Redis or Valkey has this command or subcommand. Files that they write may name any.
bool is_redis_command(std::string_view name);
// Whether it is a category that Redis 8 adds. No command here is in one.
bool is_newer_category(std::string_view name);

}  // namespace troupe::redis
