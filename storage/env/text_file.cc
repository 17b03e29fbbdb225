#include "storage/env/text_file.h"

#include <iconv.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"

namespace troupe::storage {
namespace {

// iconv takes the byte order from the byte-order mark, and drops the mark.
absl::StatusOr<std::string> from_utf16(std::string in) {
  const iconv_t converter = ::iconv_open("UTF-8", "UTF-16");
  // NOLINTNEXTLINE(performance-no-int-to-ptr): it is how iconv_open fails
  if (converter == reinterpret_cast<iconv_t>(-1))
    return absl::InvalidArgumentError(
        "is in UTF-16, which this system cannot read: save it as UTF-8");
  const absl::Cleanup close = [converter] { ::iconv_close(converter); };
  std::string text(2 * in.size(), '\0');  // two bytes become three at most
  char* from = in.data();
  char* to = text.data();
  size_t left = in.size();
  size_t room = text.size();
  if (::iconv(converter, &from, &left, &to, &room) == static_cast<size_t>(-1))
    return absl::InvalidArgumentError("is not the UTF-16 that its first bytes announce");
  text.resize(text.size() - room);
  return text;
}

absl::Status error_of_reading(int code) {
  const bool is_shortage = code == EMFILE || code == ENFILE || code == ENOMEM;
  return {is_shortage ? absl::StatusCode::kResourceExhausted : absl::StatusCode::kInvalidArgument,
          std::generic_category().message(code)};
}

}  // namespace

absl::StatusOr<std::string> read_bounded_file(const std::string& path, size_t max_bytes) {
  std::error_code why;
  // A pipe might never end.
  if (!std::filesystem::is_regular_file(path, why))
    return why ? error_of_reading(why.value()) : absl::InvalidArgumentError("is not a file");
  std::ifstream file(path, std::ios::binary);
  if (!file) return error_of_reading(errno);
  std::string bytes(max_bytes + 1, '\0');
  file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  if (file.bad()) return absl::InvalidArgumentError("cannot be read");
  bytes.resize(static_cast<size_t>(file.gcount()));
  return bytes;
}

absl::StatusOr<std::string> decode_text(const std::string& bytes) {
  const bool is_utf16 = bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff");
  const auto text = is_utf16 ? from_utf16(bytes) : bytes;
  if (!text.ok()) return text.status();
  if (absl::StrContains(*text, '\0'))
    return absl::InvalidArgumentError("has a zero byte; save it as plain text in UTF-8");
  return absl::StrReplaceAll(absl::StripPrefix(*text, "\xef\xbb\xbf"),
                             {{"\r\n", "\n"}, {"\r", "\n"}});
}

absl::string_view trim_spaces(absl::string_view text) {
  for (size_t before = text.size() + 1; text.size() < before;) {
    before = text.size();
    text = absl::StripAsciiWhitespace(text);
    absl::ConsumePrefix(&text, "\u00a0");
    absl::ConsumeSuffix(&text, "\u00a0");
  }
  return text;
}

bool is_comment(absl::string_view text) {
  return absl::StartsWith(text, "#") || absl::StartsWith(text, ";");
}

absl::string_view without_comment(absl::string_view line) {
  line = trim_spaces(line);
  if (is_comment(line)) return {};
  char quote = 0;
  for (size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    if (quote != 0 && c == '\\')
      ++at;
    else if (quote != 0)
      quote = c == quote ? '\0' : quote;
    else if (c == '"' || c == '\'')
      quote = c;
    else if (c == '#' && trim_spaces(line.substr(0, at)).size() < at)
      return trim_spaces(line.substr(0, at));
  }
  return line;
}

}  // namespace troupe::storage
