#include "tools/http/page.h"

#include <array>

#include <openssl/sha.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"

namespace troupe::http {
namespace {

constexpr std::string_view page =
#include "tools/http/page_html.h"
    ;

// How a policy names the only element of this kind that the page has.
std::string source_of(std::string_view tag) {
  const auto begin = page.find(tag) + tag.size();
  const auto text = page.substr(begin, page.find("</", begin) - begin);
  std::array<unsigned char, SHA256_DIGEST_LENGTH> hash{};
  ::SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), hash.data());
  return absl::StrCat("'sha256-", absl::Base64Escape(std::string(hash.begin(), hash.end())), "'");
}

// Only what is in the page runs, and it talks to nobody but the node. What users wrote cannot
// become markup.
std::string policy() {
  return absl::StrCat(
      "default-src 'none'; connect-src 'self'; img-src data:; frame-ancestors 'none'; ",
      "require-trusted-types-for 'script'; script-src ", source_of("<script>"), "; style-src ",
      source_of("<style>"));
}

}  // namespace

answer status_page() {
  static const auto& rules = *new std::string(policy());
  return {200, std::string(page), "text/html; charset=utf-8", rules};
}

}  // namespace troupe::http
