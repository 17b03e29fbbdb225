#include "tools/node/kv/store/memory/packing.h"

#include <endian.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <span>

#include "proto/ids.h"
#include "tools/node/kv/format/plain_bytes.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {
namespace {

// A value is a mark and two roots. The slots of the first are {hash and name, score}, in any order.
// Those of the second are {score and name, nothing}. A length below 128 is one byte.
constexpr size_t mark_bytes = sizeof(log_index), hash_bytes = 6, score_bytes = 8;
constexpr size_t longest_name = 127 - score_bytes, most_members = 64;
constexpr size_t first_slot_bytes = 2 + hash_bytes + score_bytes,
                 second_slot_bytes = 2 + score_bytes;
struct root_head {
  uint32_t size, level, count;
  bool operator==(const root_head&) const = default;
};

// The packed form is this, the mark, the prefix that all names have, and the members in the order
// of the second root.
struct packed_head {
  uint8_t count, prefix_size;
  uint16_t name_bytes;  // of whole names

  size_t slot_bytes(size_t each) const { return count * each + name_bytes; }
  root_head root(size_t each) const {
    return {static_cast<uint32_t>(2 * sizeof(uint32_t) + slot_bytes(each)), 0, count};
  }
  size_t second_root() const {
    return mark_bytes + sizeof(root_head) + slot_bytes(first_slot_bytes);
  }
  size_t value_size() const {
    return second_root() + sizeof(root_head) + slot_bytes(second_slot_bytes);
  }
};
// Then come the score, without the zeros at its end that integers have, and the rest of the name.
struct member_head {
  uint16_t position : 6;  // in the first root
  uint16_t zeros : 3;
  uint16_t rest_size : 7;
};
static_assert(most_members <= 1 << 6 && longest_name < 1 << 7);

template <class Plain>
char* put_plain(const Plain& plain, char* at, size_t size = sizeof(Plain)) {
  std::memcpy(at, &plain, size);
  return at + size;
}

char* put_text(std::string_view text, char* at) { return at + text.copy(at, text.size()); }

uint8_t length_at(const char* at) { return static_cast<uint8_t>(*at); }

std::string_view common_prefix(std::string_view a, std::string_view b) {
  return b.starts_with(a) ? a : std::string_view(a.begin(), std::ranges::mismatch(a, b).in1);
}

// The slots of a first root.
struct members_by_name {  // NOLINT(*-member-init): `sizes` says how much of the arrays is set
  packed_head sizes{};
  std::string_view prefix;
  std::array<const char*, most_members> slots;
  std::array<uint64_t, most_members> hashes;

  // False: the value does not have the shape and the size that these slots imply.
  bool read(std::string_view value) {
    if (value.size() < mark_bytes + sizeof(root_head)) return false;
    const auto head = plain_at<root_head>(&value[mark_bytes]);
    if (head.level != 0 || head.count > most_members) return false;
    for (; sizes.count < static_cast<uint8_t>(head.count); ++sizes.count) {
      const auto slot = value.substr(sizes.second_root());
      if (slot.size() < first_slot_bytes) return false;
      const size_t name_size = length_at(slot.data()) - hash_bytes;
      if (name_size > longest_name || slot.size() < first_slot_bytes + name_size ||
          slot[1 + hash_bytes + name_size] != score_bytes)
        return false;
      slots[sizes.count] = slot.data();
      hashes[sizes.count] = be64toh(plain_at<uint64_t>(&slot[1])) >> 16;
      sizes.name_bytes += name_size;
      const auto name = slot.substr(1 + hash_bytes, name_size);
      prefix = sizes.count == 0 ? name : common_prefix(prefix, name);
    }
    sizes.prefix_size = static_cast<uint8_t>(prefix.size());
    return value.size() == sizes.value_size() && head == sizes.root(first_slot_bytes) &&
           plain_at<root_head>(&value[sizes.second_root()]) == sizes.root(second_slot_bytes);
  }

  // The position of a member, which is then not found again. Beyond the last one: there is none.
  size_t take(std::string_view name, uint64_t score) {
    const size_t at =
        std::find(hashes.data(), hashes.data() + sizes.count, store::hash_of(name)) - hashes.data();
    if (at == sizes.count) return at;
    hashes[at] = store::hash_limit;
    const std::string_view key(slots[at] + 1, length_at(slots[at]));
    const bool is_same =
        key.substr(hash_bytes) == name && plain_at<uint64_t>(key.end() + 1) == score;
    return is_same ? at : sizes.count;
  }
};

}  // namespace

bool pack_sorted_set(std::string_view value, std::string& packed) {
  members_by_name members;
  if (!members.read(value)) return false;
  packed.resize(value.size());
  char* out = put_text(value.substr(0, mark_bytes), put_plain(members.sizes, packed.data()));
  out = put_text(members.prefix, out);
  for (auto rest = value.substr(members.sizes.second_root() + sizeof(root_head)); !rest.empty();) {
    const size_t name_size = length_at(rest.data()) - score_bytes;
    if (name_size > longest_name || rest.size() < second_slot_bytes + name_size ||
        rest[1 + score_bytes + name_size] != 0)
      return false;
    const auto score = plain_at<uint64_t>(&rest[1]);
    const auto name = rest.substr(1 + score_bytes, name_size);
    const size_t position = members.take(name, score);
    if (position == members.sizes.count) return false;
    const auto own = name.substr(members.prefix.size());
    const member_head head{static_cast<uint16_t>(position),
                           static_cast<uint16_t>(std::min(7, std::countr_zero(be64toh(score)) / 8)),
                           static_cast<uint16_t>(own.size())};
    out = put_plain(head, out);
    put_plain(score, out);
    out = put_text(own, out + score_bytes - head.zeros);
    rest.remove_prefix(second_slot_bytes + name_size);
  }
  packed.resize(out - packed.data());
  return true;
}

std::string_view unpack_sorted_set(std::string_view packed, std::string& buffer) {
  const auto sizes = plain_at<packed_head>(packed.data());
  buffer.resize(sizes.value_size());
  std::array<const char*, most_members> slots;  // NOLINT(*-member-init): each member sets its own
  char* out = put_plain(sizes.root(second_slot_bytes), &buffer[sizes.second_root()]);
  const auto prefix = packed.substr(sizeof sizes + mark_bytes, sizes.prefix_size);
  for (const char* at = prefix.end(); at != packed.end();) {
    const auto head = plain_at<member_head>(at);
    const std::string_view score(at + sizeof head, score_bytes - head.zeros);
    const std::string_view own(score.end(), head.rest_size);
    slots[head.position] = out;
    *out++ = static_cast<char>(score_bytes + prefix.size() + own.size());
    put_plain(uint64_t{0}, out);
    put_text(score, out);
    out = put_text(own, put_text(prefix, out + score_bytes));
    *out++ = 0;
    at = own.end();
  }
  out = put_text(packed.substr(sizeof sizes, mark_bytes), buffer.data());
  out = put_plain(sizes.root(first_slot_bytes), out);
  for (const char* slot : std::span(slots).first(sizes.count)) {
    const std::string_view name(slot + 1 + score_bytes, length_at(slot) - score_bytes);
    *out++ = static_cast<char>(hash_bytes + name.size());
    out = put_text(name, put_plain(htobe64(store::hash_of(name) << 16), out, hash_bytes));
    *out++ = score_bytes;
    out = put_text({slot + 1, score_bytes}, out);
  }
  return buffer;
}

size_t unpacked_size(std::string_view packed) {
  return plain_at<packed_head>(packed.data()).value_size();
}

}  // namespace troupe::kv
