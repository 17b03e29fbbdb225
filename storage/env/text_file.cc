#include "storage/env/text_file.h"

#include <iconv.h>

#include <cerrno>
#include <cstring>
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

absl::StatusOr<std::string> from_utf16(std::string in, const char* encoding) {
  const iconv_t converter = ::iconv_open("UTF-8", encoding);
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

// Windows writes UTF-16 where a program asks for "Unicode". Without a byte-order mark, the zero
// byte of the first character tells the order.
absl::StatusOr<std::string> as_utf8(const std::string& bytes) {
  const size_t zero = bytes.find('\0');
  if (bytes.starts_with("\xff\xfe") || zero == 1) return from_utf16(bytes, "UTF-16LE");
  if (bytes.starts_with("\xfe\xff") || zero == 0) return from_utf16(bytes, "UTF-16BE");
  return bytes;
}

}  // namespace

absl::StatusOr<std::string> read_bounded_file(const std::string& path, size_t max_bytes) {
  std::error_code why;
  // A pipe might never end.
  if (!std::filesystem::is_regular_file(path, why))
    return absl::InvalidArgumentError(why ? why.message() : "is not a file");
  std::ifstream file(path, std::ios::binary);
  if (!file) return absl::InvalidArgumentError(std::strerror(errno));
  std::string bytes(max_bytes + 1, '\0');
  file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  if (file.bad()) return absl::InvalidArgumentError("cannot be read");
  bytes.resize(static_cast<size_t>(file.gcount()));
  return bytes;
}

absl::StatusOr<std::string> decode_text(const std::string& bytes) {
  const auto text = as_utf8(bytes);
  if (!text.ok()) return text.status();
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

}  // namespace troupe::storage
