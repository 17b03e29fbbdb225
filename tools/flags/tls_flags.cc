#include "tools/flags/tls_flags.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

namespace troupe::tools {

absl::StatusOr<std::shared_ptr<tls_settings>> load_tls(const std::string& prefix,
                                                       const tls_files& files, bool anybody) {
  const auto flag = [&](const std::string& name) { return absl::StrCat("--", prefix, "_", name); };
  std::vector<std::pair<std::string, std::string>> needed = {{flag("cert"), files.certificate},
                                                             {flag("key"), files.key}};
  if (!anybody || !files.authorities.empty()) needed.emplace_back(flag("ca"), files.authorities);
  const auto given = [](const auto& f) { return !f.second.empty(); };
  if (std::ranges::none_of(needed, given)) needed.clear();
  if (!files.secret_file.empty()) needed.emplace_back("--secret_file", files.secret_file);
  if (needed.empty()) return nullptr;
  for (const auto& [name, file] : needed)
    if (file.empty())
      return absl::InvalidArgumentError(
          absl::StrCat(name, ": is missing; ", flag("cert"), anybody ? " and " : ", ", flag("key"),
                       anybody ? "" : absl::StrCat(" and ", flag("ca")), " go together"));
  auto settings = tls_settings::load(files);
  if (settings.ok()) return settings;
  // The message begins with the file that is wrong.
  const auto why = settings.status().message();
  for (const auto& [name, file] : needed)
    if (absl::StartsWith(why, file + ":"))
      return absl::InvalidArgumentError(absl::StrCat(name, ": ", why));
  return absl::InvalidArgumentError(absl::StrCat(flag("cert"), ": ", why));
}

absl::StatusOr<security> read_tls(const tls_files& files, const std::string& name, bool insecure) {
  auto settings = load_tls("tls", files, /*anybody=*/false);
  if (!settings.ok()) return settings.status();
  if (files.certificate.empty() && !name.empty())
    return absl::InvalidArgumentError("--tls_name: needs --tls_cert");
  return security{*std::move(settings), name, insecure};
}

}  // namespace troupe::tools
