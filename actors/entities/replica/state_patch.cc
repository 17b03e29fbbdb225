#include "actors/entities/replica/state_patch.h"

#include <algorithm>
#include <memory>
#include <new>

#include <zstd.h>

#include "proto/batch.h"

namespace troupe::entity_detail {
namespace {

// Replaces all but the first `prefix` and the last `suffix` bytes of a state. Mostly that is
// enough. But after an append to a list, its size and its end have changed, and `middle` is long.
// It is then compressed with the replaced bytes as its dictionary.
struct splice {
  uint64_t prefix = 0, replaced = 0, suffix = 0;
  std::string middle;

  friend auto inspect(auto& f, splice& s) { return f(s.prefix, s.replaced, s.suffix, s.middle); }
};

// Returns nullopt unless it saves bytes.
std::optional<std::string> compress_against(std::string_view base, std::string_view bytes) {
  thread_local const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(),
                                                                                  ZSTD_freeCCtx);
  if (!context) return std::nullopt;
  ZSTD_CCtx_reset(context.get(), ZSTD_reset_session_only);
  ZSTD_CCtx_refPrefix(context.get(), base.data(), base.size());
  std::string out(bytes.size(), '\0');
  const auto size =
      ZSTD_compress2(context.get(), out.data(), out.size(), bytes.data(), bytes.size());
  if (ZSTD_isError(size) != 0) return std::nullopt;
  out.resize(size);
  return out;
}

std::optional<std::string> decompress_against(std::string_view base, std::string_view bytes) {
  thread_local const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(),
                                                                                  ZSTD_freeDCtx);
  if (!context) throw std::bad_alloc();
  const auto size = ZSTD_getFrameContentSize(bytes.data(), bytes.size());
  if (size > batch::max_size) return std::nullopt;
  ZSTD_DCtx_refPrefix(context.get(), base.data(), base.size());
  std::string out(size, '\0');
  if (ZSTD_decompressDCtx(context.get(), out.data(), size, bytes.data(), bytes.size()) != size)
    return std::nullopt;
  return out;
}

}  // namespace

state_change make_patch(std::string_view before, std::string_view after) {
  using kind = state_change::kind;
  constexpr size_t min_spliced = 16, min_compressed = 512;
  if (after.size() < min_spliced) return {kind::whole, std::string(after)};
  const size_t prefix = std::ranges::mismatch(before, after).in1 - before.begin();
  before.remove_prefix(prefix);
  after.remove_prefix(prefix);
  const size_t suffix =
      std::mismatch(before.rbegin(), before.rend(), after.rbegin(), after.rend()).first -
      before.rbegin();
  before.remove_suffix(suffix);
  after.remove_suffix(suffix);
  const auto compressed = std::min(before.size(), after.size()) >= min_compressed
                              ? compress_against(before, after)
                              : std::nullopt;
  const splice made{prefix, before.size(), suffix, compressed ? *compressed : std::string(after)};
  return {compressed ? kind::compressed : kind::spliced, codec::encode(made)};
}

std::optional<std::string> apply_patch(std::string_view before, const state_change& patch) {
  if (patch.how == state_change::kind::whole) return patch.bytes;
  const auto s = codec::decode<splice>(patch.bytes);
  if (!s || std::max({s->prefix, s->replaced, s->suffix}) > before.size() ||
      s->prefix + s->replaced + s->suffix != before.size())
    return std::nullopt;
  const auto middle = patch.how == state_change::kind::compressed
                          ? decompress_against(before.substr(s->prefix, s->replaced), s->middle)
                          : s->middle;
  if (!middle) return std::nullopt;
  return std::string(before).replace(s->prefix, s->replaced, *middle);
}

}  // namespace troupe::entity_detail
