#include "actors/machine.h"

#include <stdexcept>
#include <utility>

#include <xxhash.h>

namespace troupe {
namespace {

class known_digest final : public digest_source {
 public:
  explicit known_digest(state_digest digest) : digest_(digest) {}
  std::optional<state_digest> next() override { return digest_; }

 private:
  state_digest digest_;
};

class snapshot_digest final : public digest_source {
 public:
  snapshot_digest(std::unique_ptr<snapshot_source> from, uint64_t scheme)
      : from_(std::move(from)), scheme_(scheme) {
    XXH3_64bits_reset(hash_.get());
  }

  std::optional<state_digest> next() override {
    const auto piece = from_->next();
    if (!piece.ok()) throw std::runtime_error(piece.status().ToString());
    if (piece->empty()) return state_digest{XXH3_64bits_digest(hash_.get()), scheme_};
    XXH3_64bits_update(hash_.get(), piece->data(), piece->size());
    return std::nullopt;
  }

 private:
  std::unique_ptr<XXH3_state_t, decltype(&XXH3_freeState)> hash_{XXH3_createState(),
                                                                 XXH3_freeState};
  std::unique_ptr<snapshot_source> from_;
  uint64_t scheme_;
};

}  // namespace

std::unique_ptr<digest_source> digest_of(std::string_view bytes, uint64_t scheme) {
  return std::make_unique<known_digest>(
      state_digest{XXH3_64bits(bytes.data(), bytes.size()), scheme});
}

std::unique_ptr<digest_source> digest_of(std::unique_ptr<snapshot_source> bytes, uint64_t scheme) {
  return bytes ? std::make_unique<snapshot_digest>(std::move(bytes), scheme) : nullptr;
}

absl::Status machine::restore(snapshot_source&) {
  return absl::UnimplementedError("this machine has no snapshots");
}

}  // namespace troupe
