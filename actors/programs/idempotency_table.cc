#include "actors/programs/idempotency_table.h"

#include <algorithm>
#include <vector>

#include <xxhash.h>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "actors/protocol/messages/errors.h"
#include "proto/check.h"

namespace troupe {
namespace {

// A record in a block: five numbers, of which the last is the size of the result that follows.
struct packed_record {
  static std::optional<packed_record> take_from(std::string_view& bytes) {
    packed_record r;
    for (auto* field : {&r.key.first, &r.key.second, &r.fingerprint, &r.layout})
      *field = codec::take_number(bytes).value_or(0);
    const auto size = codec::take_number(bytes);
    if (!size || *size > bytes.size()) return std::nullopt;
    r.result = std::exchange(bytes, bytes.substr(*size)).substr(0, *size);
    return r;
  }
  void append_to(std::string& bytes) const {
    for (const auto n : {key.first, key.second, fingerprint, layout, uint64_t{result.size()}})
      codec::append_number(bytes, n);
    bytes += result;
  }

  idempotency_table::key_hash key;
  uint64_t fingerprint = 0, layout = 0;
  std::string_view result = {};  // empty if it was not kept
};

using result_layouts = std::vector<std::pair<type_hash, std::string>>;

// The head of the saved table. The bytes of the blocks follow it.
struct block_directory {
  result_layouts layouts;
  std::vector<std::pair<uint64_t, uint64_t>> blocks = {};  // when each expires, and its size
  friend auto inspect(auto& f, block_directory& d) { return f(d.layouts, d.blocks); }
};

std::string lost_result_of_key(const char* why) {
  return error_result(make_error(raft_errc::outcome_unknown,
                                 absl::StrCat("the write with this key was handled, but ", why)));
}

}  // namespace

struct idempotency_table::content {
  // Which records share a block depends only on the log, so all replicas forget the same keys.
  struct record_block {
    static constexpr size_t max_records = 1024, overhead = 128;

    uint64_t expires = 0;  // a log time, less `postponed_ms`
    size_t count = 0;
    std::shared_ptr<std::string> bytes = std::make_shared<std::string>();
  };

  struct place {
    uint64_t key = 0;  // the first half of its hash
    uint32_t block = 0, offset = 0;
    auto operator<=>(const place&) const = default;
  };

  void add_block(record_block block) {
    const uint32_t number = blocks.empty() ? 0 : blocks.rbegin()->first + 1;
    by_expiry.emplace(block.expires, number);
    blocks[number] = std::move(block);
  }
  // Returns false at a malformed record.
  bool visit_places(uint32_t block, const auto& visit) const {
    const auto& bytes = *blocks.at(block).bytes;
    for (std::string_view rest = bytes; !rest.empty();) {
      const auto offset = bytes.size() - rest.size();
      const auto r = packed_record::take_from(rest);
      if (!r || r->layout >= layouts.size()) return false;
      visit(place{r->key.first, block, static_cast<uint32_t>(offset)});
    }
    return true;
  }
  std::optional<packed_record> find(const key_hash& key) const {
    for (auto at = index.lower_bound({key.first}); at != index.end() && at->key == key.first;
         ++at) {
      auto rest = std::string_view(*blocks.at(at->block).bytes).substr(at->offset);
      if (const auto r = packed_record::take_from(rest); r && r->key == key) return r;
    }
    return std::nullopt;
  }
  // layouts.size() if the type has none.
  size_t last_layout_of(type_hash type) const {
    for (size_t i = layouts.size(); i-- > 0;)
      if (layouts[i].first == type) return i;
    return layouts.size();
  }
  bool is_last_layout(type_hash type, const std::string& schema) const {
    const auto last = last_layout_of(type);
    return last < layouts.size() && layouts[last].second == schema;
  }

  result_layouts layouts;
  absl::btree_map<uint32_t, record_block> blocks;  // numbered in the order of their making
  // That differs from this order after the window was shortened.
  absl::btree_set<std::pair<uint64_t, uint32_t>> by_expiry;
  uint64_t postponed_ms = 0;  // since the table was made or loaded
  size_t block_bytes = 0;
  absl::btree_set<place> index;  // a hash table would stall the machine whenever it grows
};

idempotency_table::idempotency_table() : content_(std::make_unique<content>()) {}
idempotency_table::idempotency_table(idempotency_table&& other) noexcept = default;
idempotency_table& idempotency_table::operator=(idempotency_table&& other) noexcept = default;
idempotency_table::~idempotency_table() = default;

bool idempotency_table::is_used() const { return !content_->layouts.empty(); }
size_t idempotency_table::size() const { return content_->index.size(); }

size_t idempotency_table::bytes() const {
  constexpr size_t in_index = 24;
  return content_->block_bytes + content_->blocks.size() * content::record_block::overhead +
         size() * in_index;
}

idempotency_table::record idempotency_table::record_of(const idempotent_request& write,
                                                       std::string scope, uint64_t window_ms,
                                                       const program_types& own) const {
  scope += write.key;
  const auto hash = XXH3_128bits(scope.data(), scope.size());
  record r{{hash.high64, hash.low64}, write.fingerprint, window_ms, type_of_entry(write.entry)};
  if (const auto* type = own.find(r.type);
      type != nullptr && !content_->is_last_layout(r.type, type->result))
    r.new_schema = type->result;
  return r;
}

std::optional<std::string> idempotency_table::answer_to(const record& write,
                                                        const program_types& own) const {
  const auto earlier = content_->find(write.key);
  if (!earlier) return size() < max_keys ? std::nullopt : std::optional(full_machine_result());
  const auto& [type, schema] = content_->layouts[earlier->layout];
  if (earlier->fingerprint != write.fingerprint || type != write.type) return reused_key_result();
  if (earlier->result.empty()) return lost_result_of_key("its result was too large to keep");
  if (const auto* now = own.find(type); now != nullptr && now->result == schema)
    return std::string(earlier->result);
  return translator(codec::encode(used_types{{type, {schema}}}), own,
                    translator::part::client_result)
      .convert_result(type, earlier->result)
      .value_or(lost_result_of_key("this release cannot read its result"));
}

void idempotency_table::add(const record& write, std::string_view result, log_time now) {
  auto& c = *content_;
  if (!write.new_schema.empty() && !c.is_last_layout(write.type, write.new_schema))
    c.layouts.emplace_back(write.type, write.new_schema);
  const auto expires = ((now.value + write.window_ms) / 1000 + 1) * 1000 - c.postponed_ms;
  const auto* open = c.blocks.empty() ? nullptr : &c.blocks.rbegin()->second;
  if (open == nullptr || open->expires != expires ||
      open->count == content::record_block::max_records) {
    if (open != nullptr) open->bytes->shrink_to_fit();
    c.add_block({expires});
  }
  auto& [number, last] = *c.blocks.rbegin();
  if (last.bytes.use_count() > 1) last.bytes = std::make_shared<std::string>(*last.bytes);
  if (result.size() > max_result_bytes || c.block_bytes > max_bytes) result = {};
  const auto offset = last.bytes->size();
  packed_record{write.key, write.fingerprint, c.last_layout_of(write.type), result}.append_to(
      *last.bytes);
  ++last.count;
  TROUPE_CHECK(last.count <= content::record_block::max_records, "a full block takes no record");
  c.block_bytes += last.bytes->size() - offset;
  c.index.insert({write.key.first, number, static_cast<uint32_t>(offset)});
}

void idempotency_table::postpone(uint64_t ms) { content_->postponed_ms += ms; }

void idempotency_table::expire(log_time now) {
  constexpr size_t max_dropped = 4096;
  auto& c = *content_;
  const auto before = size();
  while (!c.blocks.empty() && before - size() < max_dropped) {
    const auto [expires, number] = *c.by_expiry.begin();
    if (expires + c.postponed_ms > now.value) return;
    c.visit_places(number, [&](const content::place& at) { c.index.erase(at); });
    c.block_bytes -= c.blocks.at(number).bytes->size();
    c.blocks.erase(number);
    c.by_expiry.erase(c.by_expiry.begin());
    TROUPE_CHECK(c.by_expiry.size() == c.blocks.size(), "each block has one time of expiry");
  }
}

// The delay lets an idle group sleep between its expiries.
log_time idempotency_table::due() const {
  constexpr uint64_t delay_ms = 60'000;
  if (content_->blocks.empty()) return {};
  return log_time(content_->by_expiry.begin()->first + content_->postponed_ms + delay_ms);
}

section_content idempotency_table::save() const {
  block_directory directory{content_->layouts};
  for (const auto& [number, b] : content_->blocks)
    directory.blocks.emplace_back(b.expires + content_->postponed_ms, b.bytes->size());
  auto head = codec::encode(codec::encode(directory));
  const auto size = head.size() + content_->block_bytes;
  return {size, [head = std::move(head), rest = content_->blocks]() mutable {
            constexpr size_t piece_bytes = 32 << 10;
            auto piece = std::exchange(head, {});
            for (; !rest.empty() && piece.size() < piece_bytes; rest.erase(rest.begin()))
              piece += *rest.begin()->second.bytes;
            return piece;
          }};
}

bool idempotency_table::load(std::string_view saved) {
  const auto take = [&](uint64_t size) {
    return std::exchange(saved, saved.substr(std::min(size, saved.size()))).substr(0, size);
  };
  auto directory = codec::decode<block_directory>(take(codec::take_number(saved).value_or(0)));
  if (!directory) return false;
  auto& c = *content_;
  c.layouts = std::move(directory->layouts);
  c.block_bytes = saved.size();
  std::vector<content::place> places;
  const auto collect = [&](const content::place& at) { places.push_back(at); };
  for (const auto& [expires, size] : directory->blocks) {
    c.add_block({expires, 0, std::make_shared<std::string>(take(size))});
    auto& [number, block] = *c.blocks.rbegin();
    const auto before = places.size();
    if (block.bytes->size() != size || !c.visit_places(number, collect)) return false;
    block.count = places.size() - before;
  }
  std::ranges::sort(places);  // then each goes to the end of the tree
  c.index.insert(places.begin(), places.end());
  return saved.empty();
}

}  // namespace troupe
