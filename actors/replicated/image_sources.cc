#include "actors/replicated/image_sources.h"

#include <algorithm>
#include <utility>

namespace troupe {
namespace {

constexpr size_t step_bytes = 32 << 10;

class image_snapshot final : public snapshot_source {
 public:
  explicit image_snapshot(codec::image state) : state_(std::move(state)) {}

  absl::StatusOr<std::string> next() override {
    std::string piece;
    while (piece.size() < step_bytes && (is_in_map_ || offset_ < state_.bytes.size()))
      is_in_map_ ? add_elements(piece) : add_bytes(piece);
    if (is_readable_) return piece;
    return absl::FailedPreconditionError("an entry of a cow_map would not load");
  }
  size_t held() const override { return state_.bytes.size(); }

 private:
  void add_bytes(std::string& piece) {
    const auto& maps = state_.large_maps;
    const auto end = map_ < maps.size() ? maps[map_].offset : state_.bytes.size();
    if (offset_ < end) {
      const auto size = std::min(end - offset_, step_bytes);
      piece.append(state_.bytes, std::exchange(offset_, offset_ + size), size);
    } else {
      codec::append_number(piece, maps[map_].size);
      ++offset_, is_in_map_ = true;
    }
  }

  void add_elements(std::string& piece) {
    const auto& map = state_.large_maps[map_];
    is_in_map_ = map.encode_more([&](std::string_view element) {
      is_readable_ &= map.is_readable(element);
      piece += element;
    });
    if (!is_in_map_) ++map_;
  }

  codec::image state_;
  size_t offset_ = 0, map_ = 0;
  bool is_in_map_ = false, is_readable_ = true;
};

class image_digest final : public digest_source {
 public:
  image_digest(codec::image state, uint64_t scheme) : state_(std::move(state)), scheme_(scheme) {}

  std::optional<state_digest> next() override {
    size_t done = 0;
    while (map_ < state_.large_maps.size()) {
      if (done >= step_bytes) return std::nullopt;
      const auto& map = state_.large_maps[map_];
      const auto add = [&](std::string_view element) {
        sum_ += codec::hash_of(element), done += element.size();
      };
      if (map.encode_more(add)) continue;
      for (size_t i = 0; i < sizeof sum_; ++i)
        state_.bytes[map.offset + i] = static_cast<char>(sum_ >> 8 * i);
      sum_ = 0, ++map_;
    }
    return state_digest{codec::hash_of(state_.bytes), scheme_};
  }

 private:
  codec::image state_;
  uint64_t scheme_;
  size_t map_ = 0;
  uint64_t sum_ = 0;
};

class shifted_digest final : public digest_source {
 public:
  shifted_digest(std::unique_ptr<digest_source> digest, uint64_t more)
      : digest_(std::move(digest)), more_(more) {}

  std::optional<state_digest> next() override {
    auto digest = digest_->next();
    if (digest) digest->value += more_;
    return digest;
  }

 private:
  std::unique_ptr<digest_source> digest_;
  uint64_t more_;
};

}  // namespace

std::unique_ptr<snapshot_source> snapshot_of_image(codec::image state) {
  return std::make_unique<image_snapshot>(std::move(state));
}

std::unique_ptr<digest_source> digest_of_image(codec::image state, uint64_t scheme) {
  return std::make_unique<image_digest>(std::move(state), scheme);
}

std::unique_ptr<digest_source> digest_plus(std::unique_ptr<digest_source> digest, uint64_t more) {
  return std::make_unique<shifted_digest>(std::move(digest), more);
}

}  // namespace troupe
