// Redis' files, and the payloads of DUMP.
#include <string>

#include "testing/fuzz/fuzz.h"
#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/rdb/output.h"
#include "tools/node/kv/rdb/read_file.h"
#include "tools/node/kv/rdb/read_value.h"
#include "tools/node/kv/store/memory/memory_pages.h"
#include "tools/node/kv/store/memory/table.h"

namespace troupe::fuzz {
namespace {

class scratch_database {
 public:
  scratch_database() { data_.set_time(log_time(1)); }

  // Valid until the next call.
  std::string_view run(kv::words command) {
    reply_.begin_reply({});
    kv::execute(context_, {kv::find_command(command[0]), command}, reply_);
    return reply_.bytes();
  }
  std::string_view run(std::initializer_list<std::string_view> command) {
    return run(kv::words(command.begin(), command.size()));
  }

 private:
  kv::memory_pages pages_;
  kv::table data_{&pages_};
  kv::context context_{.data = &data_, .version = kv::kv_versions.newest};
  kv::reply_builder reply_;
};

void read_rdb_file(std::string_view file) {
  scratch_database data;
  const auto end = kv::rdb::read_file(file, [&](const kv::rdb::origin&, kv::words command) {
    must(!data.run(command).starts_with('-'), "no command of a file fails");
    return absl::OkStatus();
  });
  must(end.message().find('\n') == std::string::npos, "an error is one line");
}

// The fuzzer would never find the checksum.
std::string payload_of(std::string_view value) {
  std::string payload(value);
  kv::rdb::append_little_endian(kv::rdb::written_version, 2, payload);
  kv::rdb::append_little_endian(kv::rdb::checksum(payload), 8, payload);
  return payload;
}

void restore_value(std::string_view value) {
  scratch_database data;
  data.run({"set", "k", "old"});
  if (data.run({"restore", "k", "0", payload_of(value), "replace"}) != resp::ok_reply)
    return must(data.run({"get", "k"}) == "$3\r\nold\r\n", "a refused payload changes nothing");
  const std::string dumped(data.run({"dump", "k"}));
  if (dumped == resp::nil_reply) return;  // all fields of a hash have expired
  const size_t start = dumped.find('\n') + 1;
  const auto payload = dumped.substr(start, dumped.size() - start - 2);
  must(data.run({"restore", "k", "0", payload, "replace"}) == resp::ok_reply,
       "RESTORE takes what DUMP wrote");
  // Not the bytes: the order of a set depends on how it grew.
  must(data.run({"dump", "k"}).size() == dumped.size(), "a value loses nothing on the way");
}

const decoder of_rdb[] = {{"rdb", read_rdb_file}, {"restore", restore_value}};

}  // namespace
}  // namespace troupe::fuzz
