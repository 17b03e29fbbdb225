// What a connection asks of the node, and how that can fail.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "proto/frames.h"
#include "tools/node/gateway/commands/translate.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/parser.h"

namespace troupe::redis {

struct connection_limits {
  size_t max_runs = 16;               // issued and not answered
  uint32_t max_run_commands = 1024;   // a longer run is split
  size_t max_run_bytes = 1 << 20;     // the same; one larger command is a run of its own
  size_t max_bytes = 16 << 20;        // requests without a reply, and replies that were not taken
  size_t max_reply_bytes = 65 << 20;  // no reply is larger
  resp::parser_limits parsing = {};
};

// Names one run of one connection, while it is under way. 0: nobody needs the outcome.
using ticket = uint64_t;

// What the node is asked to do. Its outcome is reported with its id.
struct action {
  enum class kind : uint8_t { propose, read, admin };

  kind what = kind::propose;
  ticket id = 0;
  frames commands;  // of propose and read
  // Bound on the bytes of results, as frames. Results of a read beyond it are left out.
  size_t most = 0;
  read_mode mode = read_mode::linearizable;     // of read
  admin_request admin = admin_request::status;  // of admin
  uint64_t argument = 0;                        // of admin
  bool frees = false;                           // of propose: all its writes do (kv::traits::frees)
  bool has_scripts = false;                     // of propose
};

// A command of the machine, without flags.
std::string encoded(kv::op what, std::initializer_list<std::string_view> args);

// Why a run got no results. The client reads it as the first word of its errors.
enum class failure : uint8_t {
  malformed,  // ERR: nothing happened and trying again does not help
  busy,       // BUSY: refused before anything was logged
  no_leader,  // NOLEADER: refused before anything was logged
  unknown,    // UNKNOWN: a write may or may not take effect; a run of reads gets NOLEADER
  read_only,  // READONLY: the disk is full or failing
};
inline constexpr size_t failures = 5;
std::string_view first_word(failure why);
// The text of the error reply. An empty `detail` gives the usual one.
std::string error_of(failure why, std::string_view detail);

}  // namespace troupe::redis
