// member_options::http_address, for a member and a host alike.
#pragma once

#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/status_pages.h"
#include "storage/try.h"

namespace troupe {

absl::Status serve_pages(const auto& node_or_host, status_page_options options,
                         const status_pages::server_options& where,
                         const std::shared_ptr<tls_settings>& tls) {
  options.certificates.emplace("tls", tls);
  TROUPE_TRY_LET(const auto pages, status_pages::of(node_or_host, std::move(options)));
  const auto served = pages.serve(where).status();
  return {served.code(), served.ok() ? "" : absl::StrCat("http-address: ", served.message())};
}

}  // namespace troupe
