#include "actors/programs/sessions/snapshot_section.h"

#include <utility>

#include "proto/check.h"
#include "storage/try.h"

namespace troupe {
namespace {

constexpr size_t name_size = 8, head_size = name_size + sizeof(uint64_t);

class section_source final : public snapshot_source {
 public:
  section_source(std::string head, byte_pieces content, std::unique_ptr<snapshot_source> rest)
      : head_(std::move(head)),
        content_(std::move(content)),
        bytes_(content_()),
        rest_(std::move(rest)) {}

  absl::StatusOr<std::string> next() override {
    constexpr size_t piece_size = 64 << 10;
    if (!head_.empty()) return std::exchange(head_, {});
    if (!bytes_.empty() && given_ == bytes_.size()) {
      bytes_ = content_();
      given_ = 0;
    }
    if (bytes_.empty()) return rest_ ? rest_->next() : std::string();
    auto piece = bytes_.substr(given_, piece_size);
    given_ += piece.size();
    return piece;
  }
  // The section's own pieces have no place in a file, and `rest_` reports none before its first
  // piece.
  std::optional<file_place> place_of_piece() const override {
    return rest_ ? rest_->place_of_piece() : std::nullopt;
  }
  size_t held() const override { return bytes_.size() + (rest_ ? rest_->held() : 0); }

 private:
  std::string head_;
  byte_pieces content_;
  std::string bytes_;  // its last piece
  size_t given_ = 0;
  std::unique_ptr<snapshot_source> rest_;
};

}  // namespace

std::unique_ptr<snapshot_source> with_section(std::string_view name, std::string bytes,
                                              std::unique_ptr<snapshot_source> rest) {
  section_content content{bytes.size(), {}};
  content.next = [all = std::move(bytes)]() mutable { return std::exchange(all, {}); };
  return with_section(name, std::move(content), std::move(rest));
}

std::unique_ptr<snapshot_source> with_section(std::string_view name, section_content content,
                                              std::unique_ptr<snapshot_source> rest) {
  TROUPE_CHECK(name.size() == name_size, "the name of a section has 8 bytes");
  std::string head(name);
  for (int shift = 0; shift < 64; shift += 8)
    head.push_back(static_cast<char>(content.size >> shift));
  return std::make_unique<section_source>(std::move(head), std::move(content.next),
                                          std::move(rest));
}

absl::Status section_reader::fill(uint64_t size) {
  while (buffer_.size() < size && !ended_) {
    TROUPE_TRY_LET(const auto piece, from_.next());
    ended_ = piece.empty();
    buffer_ += piece;
  }
  return absl::OkStatus();
}

absl::StatusOr<std::optional<std::string>> section_reader::take(std::string_view name) {
  TROUPE_TRY(fill(head_size));
  if (buffer_.size() < head_size || !buffer_.starts_with(name)) return std::nullopt;
  uint64_t size = 0;
  for (size_t i = head_size; i-- > name_size;) size = size << 8 | static_cast<uint8_t>(buffer_[i]);
  buffer_.erase(0, head_size);
  TROUPE_TRY(fill(size));
  if (buffer_.size() < size) return absl::DataLossError("a section of the snapshot is cut short");
  auto rest = buffer_.substr(size);
  auto section = std::exchange(buffer_, std::move(rest));
  section.resize(size);
  return section;
}

absl::StatusOr<std::string> section_reader::take_rest() {
  TROUPE_TRY(fill(UINT64_MAX));
  return std::exchange(buffer_, {});
}

absl::StatusOr<std::string> section_reader::next() {
  if (!buffer_.empty() || ended_) return std::exchange(buffer_, {});
  return from_.next();
}

}  // namespace troupe
