// Prints tools/docs/reference/options.md, from the library's table and the Redis node's own flags.
#include <iostream>

#include "absl/strings/str_cat.h"
#include "actors/operations/options/option_table.h"
#include "tools/node/options.h"

namespace troupe::tools {
namespace {

constexpr char introduction[] = R"(# Options

<!-- Generated: tools/bazel run //tools/node:options_page >tools/docs/reference/options.md -->

The Redis node takes its flags from [the command line, the environment or a file](../redis/configuration.md). A program that embeds Troupe takes
the same options from [CAF's command line and file](operating.md#options), as `--troupe.NAME`, or sets them, apart from `threads`, in a `member_options`.
)";

std::string code(const std::string& text) { return text.empty() ? "" : "`" + text + "`"; }

std::string name_in_programs(const options::option& o) {
  const auto users = o.used_by & options::programs;
  return absl::StrCat(code(o.name_in_programs()),
                      users == options::members ? " (not at a host)" : "");
}

void print_section(const options::section& section) {
  std::cout << "\n## " << section.title << "\n\n[More on these](" << section.page << ").\n\n"
            << "| Redis node | `--troupe.` | default | |\n|---|---|---|---|\n";
  for (const auto& o : section.options)
    std::cout << "| " << ((o.used_by & options::redis_node) != 0 ? code("--" + o.name) : "")
              << " | " << name_in_programs(o) << " | " << o.value_as_text() << " | " << o.help
              << (o.at_redis_node.empty() ? "" : ". Redis node: ") << o.at_redis_node << " |\n";
}

void print_page() {
  std::cout << introduction;
  options::option_values defaults;
  for (const auto& section : options::option_table(defaults)) print_section(section);
  auto node = node_program();
  node.options.clear();
  std::cout << "\n## Only the Redis node\n\n[More on these](../redis/configuration.md#flags).\n\n"
            << "| flag | default | |\n|---|---|---|\n";
  for (const auto& flag : flags_of(node))
    std::cout << "| " << code("--" + flag.name) << " | " << flag.by_default << " | " << flag.help
              << " |\n";
}

}  // namespace
}  // namespace troupe::tools

int main() { troupe::tools::print_page(); }
