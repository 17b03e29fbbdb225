#include "actors/replicated/actor_format.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "actors/replicated/types/own_entries.h"
#include "storage/try.h"

namespace troupe {
namespace {

using own_kind = own_request::kind;

class command_filter {
 public:
  command_filter(const actor_description& own, format_options options,
                 const command_format::readers& members)
      : own_(&own),
        spreads_ids_(members.may_upgrade && options.is_group && own.has_outputs),
        approves_types_(spreads_ids_ || (members.may_upgrade && options.streams)) {
    const auto own_description = own.types.bytes();
    for (const auto& [id, description] : members.descriptions) {
      if (description == own_description) continue;
      if (auto types = program_types::parse(description))
        others_.push_back({id, *std::move(types)});
      else
        older_ = id;
    }
    if (older_) spreads_ids_ = approves_types_ = false;
  }

  std::optional<frames> operator()(frames_view commands) {
    std::optional<frames> replaced;
    uint32_t done = 0;
    described_ = 0;
    for (const auto command : commands) {
      const auto replacement = replace(command);
      if (replacement && !replaced) replaced.emplace(commands.first(done));
      if (replaced) replaced->add(replacement ? *replacement : command);
      ++done;
    }
    return replaced;
  }

 private:
  // A member whose types are not the leader's.
  struct other_member {
    node_id id;
    program_types types;
    translator from_sender = {};
  };

  static std::string refused_entry(const absl::Status& why) {
    return bytes_of({{own_kind::refused}, {why.message().data(), why.message().size()}});
  }

  std::optional<std::string> replace(std::string_view command) {
    const auto entry = parse_entry(command);
    const bool is_described = described_ > 0;
    described_ -= is_described ? 1 : 0;
    if (!entry) return std::nullopt;
    if (const auto own = own_entry_in(*entry)) return replace_own(*own);
    const auto readable = check(*entry, is_described);
    return readable.ok() ? std::nullopt : std::optional(refused_entry(readable));
  }

  std::optional<std::string> replace_own(const own_entry& entry) {
    if (entry.is_approved)
      return refused_entry(absl::InvalidArgumentError("only a leader approves"));
    const auto what = entry.request.what;
    if (!entry.request.has_envelope()) return std::nullopt;
    auto opened = codec::decode<types_envelope>(entry.payload);
    described_ = opened && what == own_kind::types ? entry.request.id : 0;
    if (!opened) return std::nullopt;
    use_types(opened->types);
    if (what == own_kind::types && !approves_types_) return std::nullopt;
    if (what != own_kind::types)
      if (const auto readable = check_all(*opened); !readable.ok()) return refused_entry(readable);
    opened->spreads_ids = spreads_ids_;
    return bytes_of({{what, described_}, codec::encode(*opened), /*is_approved=*/true});
  }

  void use_types(const std::string& types) {
    if (types_ == types) return;
    types_ = types;
    to_own_ = translator(types, own_->types);
    for (auto& m : others_) m.from_sender = translator(types, m.types);
    as_own_.clear();
    for (const auto& [id, used] : codec::decode<used_types>(types).value_or(used_types())) {
      const auto* own = own_->types.find(id);
      as_own_[id] = own != nullptr && own->schema == used.schema;
    }
  }

  absl::Status check_all(const types_envelope& all) {
    if (older_)
      return absl::FailedPreconditionError(
          absl::StrCat("node ", older_.value, " runs a release of Troupe without calls"));
    for (const auto& [id, bytes] : all.messages) {
      const auto entry = parse_entry(bytes);
      if (!entry) return absl::InvalidArgumentError("the bytes are no message");
      TROUPE_TRY(check(*entry, true));
    }
    return absl::OkStatus();
  }

  absl::Status check(const message_entry& entry, bool is_described) {
    const auto known = is_described ? as_own_.find(entry.id) : as_own_.end();
    const auto* own = own_->types.find_handled(entry.id);
    // A front has already decoded its messages, so the leader need not decode one whose schema
    // equals its own.
    if (own == nullptr || known == as_own_.end() || !known->second)
      TROUPE_TRY(check_here(entry, known != as_own_.end()));
    for (const auto& m : others_) {
      if (const auto there = check_at(m, entry, known != as_own_.end()); !there.ok())
        return absl::FailedPreconditionError(
            absl::StrCat("node ", m.id.value, " cannot read ", there.message()));
    }
    return absl::OkStatus();
  }

  // Checks that the leader can read the message. A member that does not describe its types is
  // assumed to have the leader's. Such a member converts nothing, so the bytes must then fit as
  // they are.
  absl::Status check_here(const message_entry& entry, bool is_described) const {
    const auto* own = own_->types.find_handled(entry.id);
    if (own == nullptr && entry.since) return absl::OkStatus();
    if (own == nullptr)
      return absl::FailedPreconditionError(absl::StrCat("the leader has no handler for message ",
                                                        absl::Hex(entry.id, absl::kZeroPad8)));
    auto body = absl::StatusOr<std::string>(std::string(entry.body));
    if (is_described && !to_own_.keeps(entry.id)) body = to_own_.convert(entry.id, entry.body);
    if (!body.ok())
      return absl::FailedPreconditionError(
          absl::StrCat("the leader cannot read ", body.status().message()));
    if (older_ && *body != entry.body)
      return absl::FailedPreconditionError(absl::StrCat(
          own->name, " has other fields here, and node ", older_.value, " cannot convert them"));
    if (own_->is_readable.at(entry.id)(*body)) return absl::OkStatus();
    return absl::FailedPreconditionError(
        absl::StrCat("the leader cannot read ", own->name, ": the bytes do not fit its fields"));
  }

  // Checks that member `m` can read the message. Bytes without a description are not converted, so
  // they must mean the same to `m` as to the leader.
  absl::Status check_at(const other_member& m, const message_entry& entry,
                        bool is_described) const {
    const auto* own = own_->types.find_handled(entry.id);
    const auto* theirs = m.types.find_handled(entry.id);
    // A message with a version is refused by all members alike until all have its handler.
    if (theirs == nullptr && entry.since) return absl::OkStatus();
    if (theirs == nullptr)
      return absl::FailedPreconditionError((own != nullptr ? own->name : "") +
                                           ": it has no such handler");
    if (is_described)
      return m.from_sender.keeps(entry.id) ? absl::OkStatus()
                                           : m.from_sender.convert(entry.id, entry.body).status();
    if (own == nullptr) return absl::OkStatus();
    TROUPE_TRY_LET(const auto how,
                   codec::conversion::between(own->schema, theirs->schema, own->name));
    if (how.keeps_bytes()) return absl::OkStatus();
    return absl::FailedPreconditionError(own->name + " from a client without descriptions");
  }

  const actor_description* own_;
  bool spreads_ids_, approves_types_;
  node_id older_;  // a member without a description
  std::vector<other_member> others_;
  // What the filter knows of the last envelope's types.
  std::optional<std::string> types_;
  translator to_own_;
  std::map<type_hash, bool> as_own_;  // whether a message's schema equals the leader's
  uint64_t described_ = 0;            // how many more commands the envelope describes
};

class actor_format final : public command_format {
 public:
  actor_format(const actor_description& program, format_options options)
      : program_(program), options_(options), description_(program.types.bytes()) {}

  const std::string& description() const override { return description_; }
  bool is_other_program(std::string_view description) const override {
    if (description == description_) return false;
    const auto other = program_types::parse(description);
    return !other || program_.types.is_other_than(*other);
  }
  std::string why_unreadable(std::string_view description) const override {
    const auto other = program_types::parse(description);
    const auto status = other ? program_.types.can_read(*other)
                              : absl::FailedPreconditionError("it is of no replicated actor");
    return status.ok()
               ? ""
               : absl::StrCat("this program cannot read the cluster's data: ", status.message());
  }
  filter filter_for(const readers& members) const override {
    return command_filter(program_, options_, members);
  }

 private:
  const actor_description& program_;
  format_options options_;
  std::string description_;
};

}  // namespace

std::shared_ptr<const command_format> make_format(const actor_description& program,
                                                  format_options options) {
  return std::make_shared<actor_format>(program, options);
}

}  // namespace troupe
