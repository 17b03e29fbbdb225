// The command_format of a program: tells the node which programs fit the cluster, and
// gives its leader a command_filter.
#pragma once

#include <optional>
#include <string>

#include "actors/command_format.h"
#include "actors/programs/description/actor_description.h"

namespace troupe {

struct format_options {
  bool is_group = false;  // as the argument of actor_machine's constructor
  bool streams = false;   // the struct streams its own snapshots
};

class actor_format : public command_format {
 public:
  // `program` must outlive this object.
  actor_format(const actor_description& program, format_options options)
      : program_(program), options_(options), description_(program.types.bytes()) {}

  const std::string& description() const override { return description_; }
  bool is_other_program(std::string_view description) const override;
  std::string why_unreadable(std::string_view description) const override;
  filter filter_for(const readers& members) const override;

  std::string decision_query() const override;
  member_review review_members(const readers& members) const override;

  std::string requirements_query() const override;
  std::optional<program_fitness> assess_requirements(std::string_view answer) const override;
  std::string why_unfit_beside(std::string_view description) const override;
  release_review review_release(const predecessor& before) const override;

  std::string name_of_type(uint32_t id) const override;
  std::string refused_query(const std::string& why) const override;
  std::string_view privileged_command(std::string_view command) const override;

 private:
  const actor_description& program_;
  format_options options_;
  std::string description_;
};

}  // namespace troupe
