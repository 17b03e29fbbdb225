#include "actors/replicated/agreement/actor_format.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/replicated/agreement/command_filter.h"
#include "actors/replicated/types/own_request.h"

namespace troupe {
namespace {

using descriptions_by_id = std::map<uint64_t, std::string>;

auto fields_of_readers(auto& r, descriptions_by_id& others) {
  return std::tie(others, r.has_all, r.may_switch, r.version.value, r.founding, r.cluster);
}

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
    return text_of(status);
  }
  filter filter_for(const readers& members) const override {
    return [made = std::make_shared<command_filter>(program_, options_, members)](
               frames_view commands) { return (*made)(commands); };
  }

  std::string decision_query() const override { return bytes_of({own_request::last_decision{}}); }
  member_review review_members(const readers& members) const override {
    const auto is_own = [this](const auto& member) { return member.second == description_; };
    if (std::ranges::all_of(members.descriptions, is_own)) return {};
    return type_agreement(program_, members).review();
  }

  std::string requirements_query() const override {
    return bytes_of({own_request::requirements{}});
  }
  std::optional<program_fitness> assess_requirements(std::string_view answer) const override {
    const auto needs = value_in_result<program_requirements>(answer);
    if (!needs || needs->running.state_name.empty()) return std::nullopt;
    const bool drops_types = needs->agreed && needs->agreed->retires_unknown_type(program_.types);
    return program_fitness{text_of(check_requirements(program_, *needs)),
                           log_index(drops_types ? needs->retired_at : 0)};
  }
  std::string why_unfit_to_replace(std::string_view description) const override {
    const auto other = program_types::parse(description);
    return other ? text_of(check_program(program_, {*other})) : why_unreadable(description);
  }

  // A front sends a request as its own program handles it, and a node does not write for a read.
  std::string why_unfit_beside(std::string_view description) const override {
    const auto other = program_types::parse(description).value_or(program_types());
    for (const auto& [id, is_read] : program_.types.is_read)
      if (other.is_read.contains(id) && other.is_read.at(id) != is_read)
        return absl::StrCat(
            name_of_type(id), ": its handler has ", is_read ? "gained" : "lost",
            " `const`, so its requests would fail during the rollout; add a new message instead");
    return "";
  }

  std::string name_of_type(uint32_t id) const override {
    for (const auto& [entity, versions] : program_.types.entities)
      if (id_of_name(entity) == id) return "the migration of " + entity;
    return type_in(program_.types, id).name;
  }
  std::string refused_query(const std::string& why) const override {
    return bytes_of({own_request::refused{}, why});
  }

  std::string_view privileged_command(std::string_view command) const override {
    const auto entry = parse_entry(command);
    const auto own = entry ? own_entry_in(*entry) : std::nullopt;
    if (!own) return {};
    if (own->is<own_request::fail_calls>()) return "fail-calls";
    if (own->is<own_request::pause_calls>()) return "a pause of calls";
    if (own->is<own_request::retry_failures>()) return "retry-failures";
    if (own->is<own_request::drop_failure>()) return "drop-failure";
    if (own->is<own_request::failures, own_request::set_aside_calls>()) return "failures";
    if (own->is<own_request::entity>()) return "entity";
    if (own->is<own_request::tasks>()) return "tasks";
    if (own->is<own_request::retry_tasks>()) return "retry-tasks";
    if (own->is<own_request::fail_task>()) return "fail-task";
    if (own->is<own_request::summary, own_request::export_page>()) return "entities";
    if (own->is<own_request::check_import, own_request::import_lines>()) return "entities import";
    if (const auto* freeze = own->as<own_request::freeze>())
      return freeze->is_on != 0 ? "entities freeze" : "entities thaw";
    // Another cluster's actor is a client of the one that it calls. Only shards call a shard.
    const bool is_of_courier =
        own->is<own_request::responses, own_request::acknowledge, own_request::name_life,
                own_request::outputs, own_request::pending_calls, own_request::due_tasks,
                own_request::task_results>() ||
        (program_.is_shard && own->is<own_request::calls>());
    return is_of_courier ? "a delivery" : "";
  }

  bool logs_outcomes() const override { return program_.is_shard; }
  frames opening_for(const readers& members) const override {
    descriptions_by_id others;
    for (const auto& [id, description] : members.descriptions)
      if (description != description_) others[id.value] = description;
    auto commands =
        only({own_request::members{}, codec::encode(fields_of_readers(members, others))});
    commands.add(bytes_of({own_request::due_work{}}));
    return commands;
  }

 private:
  static std::string text_of(const absl::Status& fit) {
    return fit.ok() ? ""
                    : absl::StrCat("this program cannot read the cluster's data: ", fit.message());
  }

  const actor_description& program_;
  format_options options_;
  std::string description_;
};

}  // namespace

std::shared_ptr<const command_format> make_format(const actor_description& program,
                                                  format_options options) {
  return std::make_shared<actor_format>(program, options);
}

command_format::readers readers_in(std::string_view payload) {
  command_format::readers members;
  descriptions_by_id others;
  if (auto fields = fields_of_readers(members, others); !codec::reader(payload).get_all(fields))
    return {};
  for (auto& [id, description] : others) members.descriptions[node_id(id)] = std::move(description);
  return members;
}

}  // namespace troupe
