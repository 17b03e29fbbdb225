// DUMP and RESTORE, with the payloads of Redis (rdb/format.h).
#include <optional>
#include <string>

#include "tools/node/kv/commands/expiry_option.h"
#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/rdb/read_value.h"
#include "tools/node/kv/rdb/write_value.h"

namespace troupe::kv {
namespace {

constexpr size_t version_bytes = 2, checksum_bytes = 8;
constexpr uint64_t checksum_cost = 3;  // of a byte

void dump(call& c) {
  const auto found = c.find(c[1]);
  if (!found) return c.reply.nil();
  std::string payload;
  const auto append = [&](std::string_view bytes) {
    c.charge(checksum_cost * bytes.size());
    c.borrow(bytes.size());
    payload += bytes;
    return payload.size() <= c.reply.most();
  };
  rdb::output out(append);
  const rdb::type of = rdb::type_for(c.data(), *found);
  out.byte(of);
  rdb::write_value(c.data(), *found, c.ctx.time_offset, out);
  out.little_endian(rdb::is_expiring_hash(of) ? rdb::version_with_deadlines : rdb::written_version,
                    version_bytes);
  out.finish();
  if (out.ok())
    c.reply.bulk(payload);
  else
    c.reply.too_long();
}

struct restore_options {
  bool replace = false, is_date = false;
};

// IDLETIME and FREQ are checked and ignored: no replica knows how a key was used.
std::optional<restore_options> read_restore_options(call& c) {
  constexpr std::string_view wrong_idle_time = "ERR Invalid IDLETIME value, must be >= 0";
  constexpr std::string_view wrong_frequency = "ERR Invalid FREQ value, must be >= 0 and <= 255";
  restore_options options;
  int64_t idle_time = -1, frequency = -1;
  for (size_t i = 4; i < c.size(); ++i) {
    if (c.read_flag(i, {{"replace", &options.replace}, {"absttl", &options.is_date}})) continue;
    if (c.is(i, "idletime") && i + 1 < c.size() && frequency < 0) {
      if (!c.read(++i, idle_time)) return std::nullopt;
      if (idle_time < 0) {
        c.reply.error(wrong_idle_time);
        return std::nullopt;
      }
    } else if (c.is(i, "freq") && i + 1 < c.size() && idle_time < 0) {
      if (!c.read(++i, frequency)) return std::nullopt;
      if (frequency < 0 || frequency > 255) {
        c.reply.error(wrong_frequency);
        return std::nullopt;
      }
    } else {
      c.reply.error(syntax_error);
      return std::nullopt;
    }
  }
  return options;
}

struct dumped_value {
  std::string_view bytes;  // the type and the value
  uint64_t version = 0;
};

// Nothing: the reply is an error.
std::optional<dumped_value> open_payload(call& c, std::string_view payload) {
  c.charge(checksum_cost * payload.size());
  rdb::input in(payload);
  const auto value = in.bytes(payload.size() - version_bytes - checksum_bytes);
  const uint64_t version = in.little_endian(version_bytes), sum = in.little_endian(checksum_bytes);
  if (in.ok() && rdb::is_known_version(version) &&
      sum == rdb::checksum(payload.substr(0, payload.size() - checksum_bytes)))
    return dumped_value{value, version};
  c.reply.error("ERR DUMP payload version or checksum are wrong");
  return std::nullopt;
}

// False: the reply is an error.
bool decode(call& c, dumped_value value, rdb::command_sink sink) {
  rdb::input in(value.bytes, &c.data().costs());
  bool is_empty = true;
  const auto of = static_cast<rdb::type>(in.byte());
  if (rdb::is_expiring_hash(of) && c.ctx.version < version_2)
    in.unsupported("a hash whose fields expire");
  else
    rdb::read_value(in, value.version, of, c[1], [&](words command) {
      is_empty = false;
      return sink(command);
    });
  if (is_empty) in.corrupt("a collection is empty");
  if (!in.rest().empty()) in.corrupt("data follows the value");
  if (!in.ok()) c.reply.error("ERR Bad data format: " + std::string(in.status().message()));
  return in.ok();
}

// False: the reply is an error, and the key is gone.
bool rebuild(call& c, dumped_value value) {
  reply_builder reply;
  const auto run = [&](words command) {
    reply.begin_reply({});
    execute(c.ctx, {find_command(command[0]), command}, reply);
    if (reply.status() == errc::none) return absl::OkStatus();
    return absl::InternalError(std::string(reply.bytes().substr(1, reply.bytes().size() - 3)));
  };
  return decode(c, value, run) || (c.data().erase(c[1]), false);
}

// RESTORE key ttl payload [REPLACE] [ABSTTL] [IDLETIME seconds | FREQ frequency]
void restore(call& c) {
  const auto options = read_restore_options(c);
  if (!options) return;
  if (!options->replace && c.find(c[1]))
    return c.reply.error("BUSYKEY Target key name already exists.");
  int64_t ttl = 0;
  if (!c.read(2, ttl)) return;
  if (ttl < 0) return c.reply.error("ERR Invalid TTL value, must be >= 0");
  const auto expires = ttl == 0 ? log_time() : read_time(c, 2, 1, options->is_date, 1);
  if (!expires) return;
  const auto value = open_payload(c, c[3]);
  if (!value || !decode(c, *value, [](words) { return absl::OkStatus(); })) return;
  c.data().erase(c[1]);
  if (*expires && *expires <= c.data().time()) return c.reply.ok();
  if (!rebuild(c, *value)) return;
  // All fields of a hash may have expired.
  const bool exists = c.ctx.version < version_2 || c.find(c[1]);
  if (*expires && exists) c.data().set_expiry(c[1], *expires);
  c.reply.ok();
}

constexpr uint32_t slow = in("keyspace") | in("slow");
// Streams and hashes have dates in their payloads.
constexpr traits with_dates{.since = 1, .uses_dates = true};

constexpr command table[] = {
    {{"dump", 2, slow | in("read"), one_key, key_use::read}, dump, with_dates},
    {{"restore", -4, slow | in("write") | in("dangerous"), one_key, key_use::write},
     restore,
     with_dates},
};
const registration of_payloads{table};

}  // namespace
}  // namespace troupe::kv
