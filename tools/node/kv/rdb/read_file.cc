#include "tools/node/kv/rdb/read_file.h"

#include <charconv>
#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/rdb/read_value.h"

namespace troupe::kv::rdb {
namespace {

class file_reader {
 public:
  file_reader(std::string_view bytes, file_sink sink, extensions* skipped)
      : bytes_(bytes), in_(bytes), sink_(sink), skipped_(skipped) {}

  absl::Status read() {
    version_ = read_header();
    while (in_.ok() && read_record()) add_to_checksum();
    if (version_ >= 5) read_checksum();
    read_end();
    if (in_.ok() || !key_) return in_.status();
    return {in_.status().code(), absl::StrCat(in_.status().message(), ", at the key \"",
                                              absl::CHexEscape(key_->substr(0, 100)), "\"")};
  }

 private:
  uint64_t position() const { return bytes_.size() - in_.rest().size(); }

  uint64_t read_header() {
    const std::string_view magic = bytes_.starts_with('V') ? "VALKEY" : "REDIS";
    if (!magic.starts_with(bytes_.substr(0, magic.size())))
      in_.fail(absl::DataLossError("not an RDB file: it does not begin with REDIS or VALKEY"));
    in_.bytes(magic.size());
    const auto digits = in_.bytes(9 - magic.size());
    uint64_t version = 0;
    if (std::from_chars(digits.begin(), digits.end(), version).ptr != digits.end() || version == 0)
      in_.corrupt("the header has no version");
    if (!is_known_version(version)) in_.unsupported(absl::StrCat("RDB version ", version));
    return version;
  }

  // False at the end mark.
  bool read_record() {
    const uint8_t first = in_.byte();
    switch (static_cast<mark>(first)) {
      case mark::end:
        return false;
      case mark::database:
        at_.database = in_.length();
        return true;
      case mark::expiry_ms:
        at_.expires = in_.signed_number(8);
        return true;
      case mark::expiry_seconds:
        at_.expires = 1000 * in_.signed_number(4);
        return true;
      case mark::slot_sizes:
        in_.length();
        in_.length();
        in_.length();
        return true;
      case mark::database_sizes:
        in_.length();
        in_.length();
        return true;
      case mark::property:
        in_.string();
        in_.string();
        return true;
      case mark::idle_time:
        in_.length();
        return true;
      case mark::frequency:
        in_.byte();
        return true;
      case mark::function:
        if (skipped_ != nullptr) {
          in_.skip_string();
          ++skipped_->function_libraries;
          return true;
        }
        [[fallthrough]];
      case mark::early_function:
        in_.unsupported("functions, which FUNCTION FLUSH removes");
        return true;
      case mark::module_data:
        if (skipped_ != nullptr) {
          in_.skip_module();
          ++skipped_->module_records;
          return true;
        }
        in_.refuse_module();
        return true;
    }
    // Types count up from 0, and marks down from 255.
    if (first >= 0x80) in_.unsupported(absl::StrCat("a record of the unknown kind ", int{first}));
    const auto of = static_cast<type>(first);
    if (of == type::module && skipped_ != nullptr)
      skip_module_key();
    else
      read_key(of);
    return true;
  }

  void skip_module_key() {
    in_.skip_string();
    in_.skip_module();
    at_.expires.reset();
    ++skipped_->module_keys;
  }

  void read_key(type of) {
    key_ = in_.string();
    if (!in_.ok()) return key_.reset();
    if (key_->size() > max_key_bytes) in_.unsupported("a key of more than 64 KiB");
    ++at_.number;
    const auto pass_on = [this](std::span<const std::string_view> words) {
      at_.bytes_read = position();
      return sink_(at_, words);
    };
    rebuilder around(in_, *key_, pass_on);
    if (of != type::string) around.run({"del", *key_});
    read_value(in_, version_, of, *key_, pass_on);
    // Not earlier: a key that expired in between would be left with its last elements, for ever.
    if (at_.expires) around.run({"pexpireat", *key_, std::to_string(*at_.expires)});
    at_.expires.reset();
    if (in_.ok()) key_.reset();
  }

  // Record by record, so that a large file is read once, and at the pace that `sink` sees.
  void add_to_checksum() {
    if (!in_.ok()) return;
    sum_ = checksum(bytes_.substr(summed_, position() - summed_), sum_);
    summed_ = position();
  }

  // Redis writes 0 with `rdbchecksum no`.
  void read_checksum() {
    add_to_checksum();
    const uint64_t stored = in_.little_endian(8);
    if (stored != 0 && stored != sum_) in_.corrupt("the checksum is wrong");
  }

  // `redis-cli --rdb -` leaves the 40 digits that end the transfer.
  void read_end() {
    const auto rest = in_.rest();
    if (rest.size() == 40 && rest.find_first_not_of("0123456789abcdef") == rest.npos) return;
    if (!rest.empty()) in_.unsupported("data after the end, as in an append-only file");
  }

  const std::string_view bytes_;
  input in_;
  const file_sink sink_;
  extensions* const skipped_;
  uint64_t version_ = 0;
  origin at_;
  std::optional<std::string> key_;  // whose value is being read
  uint64_t sum_ = 0, summed_ = 0;
};

}  // namespace

absl::Status read_file(std::string_view bytes, file_sink sink, extensions* skipped) {
  return file_reader(bytes, sink, skipped).read();
}

}  // namespace troupe::kv::rdb
