#include "actors/programs/actor_snapshot.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <xxhash.h>

#include "absl/strings/str_cat.h"
#include "actors/programs/description/renames.h"
#include "actors/programs/sessions/snapshot_section.h"
#include "actors/programs/snapshot_layout.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe {
namespace {

constexpr size_t step_bytes = 32 << 10;

// Encodes the rest of an image in small steps, between which the state may change. The snapshot
// fails at an element of a large map that could not be read back.
class image_snapshot final : public snapshot_source {
 public:
  explicit image_snapshot(codec::image state) : state_(std::move(state)) {}

  absl::StatusOr<std::string> next() override {
    std::string piece;
    while (piece.size() < step_bytes && (is_in_map_ || offset_ < state_.bytes.size())) {
      if (is_in_map_)
        add_elements(piece);
      else
        add_bytes(piece);
    }
    if (is_readable_) return piece;
    return absl::FailedPreconditionError("an entry of a cow_map would not load");
  }
  size_t held() const override { return state_.bytes.size(); }

 private:
  void add_bytes(std::string& piece) {
    const auto& maps = state_.large_maps;
    const auto end = map_ < maps.size() ? maps[map_].offset : state_.bytes.size();
    TROUPE_CHECK(offset_ < end || (offset_ == end && map_ < maps.size()),
                 "the bytes stop at the placeholder of each map");
    if (offset_ < end) {
      const auto size = std::min(end - offset_, step_bytes);
      piece.append(state_.bytes, std::exchange(offset_, offset_ + size), size);
    } else {
      codec::append_number(piece, maps[map_].size);
      ++offset_;
      is_in_map_ = true;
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

// Computes the digest of an image in small steps, between which the state may change.
class image_digest final : public digest_source {
 public:
  image_digest(codec::image state, uint64_t scheme) : state_(std::move(state)), scheme_(scheme) {}

  std::optional<state_digest> next() override {
    size_t done = 0;
    while (map_ < state_.large_maps.size()) {
      if (done >= step_bytes) return std::nullopt;
      const auto& map = state_.large_maps[map_];
      const auto add = [&](std::string_view element) {
        sum_ += codec::hash_of(element);
        done += element.size();
      };
      if (map.encode_more(add)) continue;
      // The map is complete. The sum of its elements' hashes takes its place in the image.
      for (size_t i = 0; i < sizeof sum_; ++i)
        state_.bytes[map.offset + i] = static_cast<char>(sum_ >> 8 * i);
      sum_ = 0;
      ++map_;
    }
    return state_digest{codec::hash_of(state_.bytes), scheme_};
  }

 private:
  codec::image state_;
  uint64_t scheme_;
  size_t map_ = 0;
  uint64_t sum_ = 0;
};

// Adds the hash of further bytes, as codec::hash_of computes it, to the value of a digest.
class extended_digest final : public digest_source {
 public:
  extended_digest(std::unique_ptr<digest_source> digest, byte_pieces more)
      : digest_(std::move(digest)), more_(std::move(more)) {
    if (!hash_) throw std::bad_alloc();
    XXH3_64bits_reset(hash_.get());
  }

  std::optional<state_digest> next() override {
    size_t done = 0;
    for (auto piece = more_(); !piece.empty(); piece = more_()) {
      XXH3_64bits_update(hash_.get(), piece.data(), piece.size());
      done += piece.size();
      if (done >= step_bytes) return std::nullopt;
    }
    auto digest = digest_->next();
    if (digest) digest->value += XXH3_64bits_digest(hash_.get());
    return digest;
  }

 private:
  std::unique_ptr<digest_source> digest_;
  byte_pieces more_;
  std::unique_ptr<XXH3_state_t, decltype(&XXH3_freeState)> hash_{XXH3_createState(),
                                                                 XXH3_freeState};
};

codec::schema schema_in(const std::string& bytes) {
  return codec::schema::parse(bytes).value_or(codec::schema{{{}}});
}

// Leaves out the last fields while they have their initial values, which a reader assumes for
// missing fields, and returns their number. So even a program that converts nothing and lacks an
// appended field can read the state until that field is used.
uint64_t omit_initial_fields(codec::image& state, const codec::schema& of) {
  const auto& fields = of.root().parts;
  auto& offsets = state.field_offsets;
  TROUPE_CHECK(state.large_maps.empty(), "no placeholder of a map is cut off");
  if (offsets.size() != fields.size()) return 0;
  for (; offsets.size() > 1; offsets.pop_back()) {
    if (std::string_view(state.bytes).substr(offsets.back()) != fields[offsets.size() - 1].initial)
      break;
    state.bytes.resize(offsets.back());
  }
  return fields.size() - offsets.size();
}

absl::Status read_state(erased_state& state, std::string_view bytes, bool keeps) {
  const auto& own = state.description().types;
  const auto reader = state.load(bytes, keeps);
  if (!reader) return absl::FailedPreconditionError(own.state_name + " has no inspect any more");
  if (reader->failure() == nullptr) return absl::OkStatus();
  const auto root = schema_in(own.state).root();
  const auto field = reader->failed_field();
  return absl::FailedPreconditionError(absl::StrCat(
      own.state_name, ": ", field < root.parts.size() ? codec::label_of(root, field) + ": " : "",
      reader->failure()));
}

absl::StatusOr<std::string> convert_state(std::string bytes, uint64_t omitted_fields,
                                          const program_types& written, const program_types& own) {
  if (own.state.empty() || written.state == own.state) return bytes;
  TROUPE_TRY_LET(const auto how,
                 codec::conversion::between(written.state, own.state, own.state_name));
  const auto before = schema_in(written.state).root().parts;
  const auto now = schema_in(own.state).root().parts;
  std::string omitted;
  // The reader gives omitted fields this program's initial values. If those differ from the
  // writer's, the writer's values must be appended, or the state would change when it is loaded.
  bool has_same_initial_values = true;
  for (auto i = before.size() - std::min<size_t>(omitted_fields, before.size()); i < before.size();
       ++i) {
    omitted += before[i].initial;
    has_same_initial_values &= i < now.size() && now[i].initial == before[i].initial;
  }
  if (how.keeps_bytes() && has_same_initial_values) return bytes;
  return how(bytes += omitted);
}

// Converts the library's state from the types of the program that wrote it to this program's.
absl::Status adopt_library(library_state& library, const program_types& written,
                           const actor_description& program) {
  const auto& own = program.types;
  if (own.is_other_than(written)) return with_advice(own.can_read(written), written, own);
  if (library.agreed) TROUPE_TRY(check_program(program, *library.agreed));
  const bool has_release = library.agreed && !library.agreed->release.empty();
  library.set_predecessor(has_release ? library.agreed->release : written.bytes(), own);
  library.feed.adopt({all_types_of(written, translator::part::message), own});
  TROUPE_TRY(library.asked.adopt(written, own));
  if (library.agreed) library.asked.follow(*library.agreed, own);
  return check_pending(program, library.asked.pending(), written);
}

absl::StatusOr<snapshot_parts> read_parts(const actor_description& program, section_reader& from) {
  TROUPE_TRY_LET(auto found, snapshot_layout::read(from, program.types));
  TROUPE_TRY(adopt_library(found.library, found.types, program));
  if (found.state) {
    TROUPE_TRY_LET(found.state, convert_state(*std::move(found.state), found.omitted_fields,
                                              found.types, program.types));
  }
  return snapshot_parts{std::move(found.library), std::move(found.state), from};
}

}  // namespace

std::unique_ptr<snapshot_source> snapshot_of_image(codec::image state) {
  TROUPE_CHECK(state.made_for == codec::image::purpose::snapshot, "a digest's image cannot load");
  return std::make_unique<image_snapshot>(std::move(state));
}

std::unique_ptr<digest_source> digest_of_image(codec::image state, uint64_t scheme) {
  TROUPE_CHECK(state.made_for == codec::image::purpose::digest,
               "only a digest's image has equal bytes for equal values");
  return std::make_unique<image_digest>(std::move(state), scheme);
}

std::unique_ptr<snapshot_source> snapshot_of(erased_state& state, const library_state& library) {
  const auto& types = state.description().types;
  if (state.streams()) {
    auto stream = state.begin_snapshot();
    return stream ? snapshot_layout::with_own_stream(library, types, std::move(stream)) : nullptr;
  }
  codec::image image;
  state.save(image);
  const bool is_large = !image.large_maps.empty();
  const auto omitted = is_large ? 0 : omit_initial_fields(image, schema_in(types.state));
  // A trial load finds an unreadable state now, instead of when a node needs the snapshot.
  if (const auto loads = read_state(state, image.bytes, /*keeps=*/false); !loads.ok())
    throw std::runtime_error(absl::StrCat("it would not load: ", loads.message()));
  if (!is_large)
    return snapshot_layout::with_small_state(library, types, std::move(image.bytes), omitted);
  return snapshot_layout::with_large_state(library, types, snapshot_of_image(std::move(image)));
}

absl::Status read_snapshot(const actor_description& program, snapshot_source& from,
                           absl::FunctionRef<absl::Status(snapshot_parts)> load) {
  section_reader rest(from);
  auto parts = read_parts(program, rest);
  auto loaded = parts.ok() ? load(*std::move(parts)) : parts.status();
  if (!absl::IsFailedPrecondition(loaded)) return loaded;
  return absl::FailedPreconditionError(
      absl::StrCat("this program cannot read the snapshot: ", loaded.message()));
}

absl::Status load_state(erased_state& into, std::string_view bytes) {
  return read_state(into, bytes, /*keeps=*/true);
}

std::unique_ptr<digest_source> digest_of(erased_state& state, const agenda& asked) {
  auto digest = state.begin_digest();
  if (!digest) {
    const auto schema = schema_in(state.description().types.state);
    if (state.streams() || schema.has_opaque_protobuf()) return nullptr;
    codec::image image{codec::image::purpose::digest};
    state.save(image);
    digest = digest_of_image(std::move(image), schema.shape());
  }
  return *digest ? digest_with_agenda(*std::move(digest), asked) : nullptr;
}

std::unique_ptr<digest_source> digest_with_agenda(std::unique_ptr<digest_source> digest,
                                                  const agenda& asked) {
  return std::make_unique<extended_digest>(std::move(digest), asked.outline());
}

}  // namespace troupe
