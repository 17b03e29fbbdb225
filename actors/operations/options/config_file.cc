#include "actors/operations/options/config_file.h"

#include <unistd.h>

#include <optional>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "actors/runtime/compat/options.h"
#include "storage/env/text_file.h"
#include "storage/try.h"

namespace troupe::options {
namespace {

std::optional<std::string> path_of_config(caf::actor_system_config& config,
                                          const std::vector<std::string>& arguments,
                                          const char* usual_file) {
  constexpr std::string_view with_value = "--config-file=";
  for (size_t i = 0; i < arguments.size() && arguments[i] != "--"; ++i) {
    if (arguments[i].starts_with(with_value)) return arguments[i].substr(with_value.size());
    if (arguments[i] == "--config-file" && i + 1 < arguments.size()) return arguments[i + 1];
  }
  if (const char* path = compat::config_file_of_environment(config)) return path;
  for (const auto& path : compat::usual_config_files(config, usual_file))
    if (::access(path.c_str(), F_OK) == 0) return path;
  return std::nullopt;
}

// Each line keeps its number.
absl::StatusOr<std::string> text_for_caf(const caf::actor_system_config& config,
                                         const std::string& path) {
  if (path == "/dev/null") return "";  // the usual way to keep CAF from reading its default file
  constexpr size_t max_bytes = 1 << 20;
  TROUPE_TRY_LET(const auto bytes, storage::read_bounded_file(path, max_bytes));
  if (bytes.size() > max_bytes) return absl::InvalidArgumentError("has more than 1 MiB");
  TROUPE_TRY_LET(const auto decoded, storage::decode_text(bytes));
  std::string text;
  for (const auto line : absl::StrSplit(decoded, '\n'))
    absl::StrAppend(&text, storage::without_comment(line), "\n");
  if (const auto why = compat::error_in_config(config, text); !why.empty())
    return absl::InvalidArgumentError(
        why + "; a line is `name=value`, with double quotes around a text or size");
  return text;
}

}  // namespace

absl::StatusOr<std::string> read_config_file(caf::actor_system_config& config,
                                             const std::vector<std::string>& arguments,
                                             const char* usual_file) {
  const auto path = path_of_config(config, arguments, usual_file);
  if (!path) return "";
  auto text = text_for_caf(config, *path);
  if (text.ok()) return text;
  return absl::InvalidArgumentError(
      absl::StrCat(absl::Utf8SafeCHexEscape(*path), ": ", text.status().message()));
}

}  // namespace troupe::options
