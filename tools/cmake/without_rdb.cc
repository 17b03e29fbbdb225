// The ctl that CMake builds refuses `import` and `export`. They are for the Redis node, and would
// need its whole state machine, with RocksDB, MPFR and LZF.
#include "tools/node/kv/rdb/export.h"
#include "tools/node/kv/rdb/read_file.h"

namespace troupe::kv {
namespace {

absl::Status no_rdb() {
  return absl::UnimplementedError(
      "this ctl was built by CMake, without Redis' RDB format; use the ctl that comes with the "
      "Redis node");
}

}  // namespace

absl::Status export_rdb(snapshot_source& /*from*/, const std::string& /*scratch_dir*/,
                        const std::string& /*file*/, const std::atomic<bool>* /*stop*/,
                        std::chrono::milliseconds /*time_offset*/) {
  return no_rdb();
}

absl::Status rdb::read_file(std::string_view /*bytes*/, file_sink /*sink*/,
                            extensions* /*skipped*/) {
  return no_rdb();
}

}  // namespace troupe::kv
