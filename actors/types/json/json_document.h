// Any JSON value, as a field or a result that Troupe passes through.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <utility>

#include "../stored_form.h"

namespace troupe {

// Its text is always valid JSON on one line, so a response can contain it as it is. A new document
// is `null`.
class json_document {
 public:
  // It has the limits of a request. Objects, arrays and numbers keep their text, apart from line
  // breaks.
  static std::expected<json_document, std::string> parse(std::string_view text);

  std::string_view text() const { return text_.empty() ? std::string_view("null") : text_; }
  bool operator==(const json_document&) const = default;

 private:
  friend codec::stored_form<json_document>;

  std::string text_;  // empty for `null`
};

template <>
struct codec::stored_form<json_document> {
  using type = std::string;
  static constexpr const char* detail = document_detail;

  static const type& save(const json_document& x) { return x.text_; }
  static void load(json_document& x, type text) { x.text_ = std::move(text); }
};

}  // namespace troupe
