#include "actors/operations/api/wait_headers.h"

#include <algorithm>
#include <utility>

#include <xxhash.h>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "actors/operations/api/api_operation.h"

namespace troupe {
namespace {

// The elements of a header's list, without spaces, quotes and parameters.
std::vector<std::string> elements_of(const http::request& r, const std::string& header) {
  std::vector<std::string> found;
  const auto value = r.headers.find(header);
  if (value == r.headers.end()) return found;
  for (const auto element : absl::StrSplit(value->second, ',', absl::SkipWhitespace()))
    found.push_back(absl::StrReplaceAll(element.substr(0, element.find(';')),
                                        {{" ", ""}, {"\t", ""}, {"\"", ""}}));
  return found;
}

// RFC 7240 has a server ignore what it does not understand.
std::optional<duration> wait_in(const http::request& r) {
  std::optional<duration> wait;
  for (auto& preference : elements_of(r, "prefer")) {
    absl::AsciiStrToLower(&preference);
    if (preference == "respond-async") wait.emplace();
    absl::string_view number = preference;
    double seconds = 0;
    if (absl::ConsumePrefix(&number, "wait=") && absl::SimpleAtod(number, &seconds) && seconds >= 0)
      return std::chrono::duration_cast<duration>(std::min<std::chrono::duration<double>>(
          std::chrono::duration<double>(seconds), wait_headers::max_wait));
  }
  return wait;
}

bool has_tag_of(const http::reply& answer, const std::string& tag,
                const std::vector<std::string>& tags) {
  return std::ranges::any_of(tags, [&](const std::string& one) {
    return one == tag || (one == "*" && answer.content.status == 200);
  });
}

}  // namespace

// A proxy that compresses a response makes its tag weak. For If-Match a weak tag equals none.
wait_headers wait_headers::in(const http::request& r) {
  wait_headers found{.wait = wait_in(r)};
  for (const auto* header : {"if-none-match", "last-event-id"})
    for (const auto& tag : elements_of(r, header))
      found.known_tags.emplace_back(absl::StripPrefix(tag, "W/"));
  if (r.headers.contains("if-match")) found.expected_tags = elements_of(r, "if-match");
  const auto accept = r.headers.find("accept");
  found.wants_stream = r.method != "HEAD" && accept != r.headers.end() &&
                       absl::StartsWithIgnoreCase(accept->second, "text/event-stream");
  return found;
}

bool wait_headers::knows(const http::reply& answer, const std::string& tag) const {
  return has_tag_of(answer, tag, known_tags);
}

tagged_reply::tagged_reply(http::reply answer) : reply(std::move(answer)) {
  const auto& body = reply.content.body;
  const auto hash = XXH3_64bits_withSeed(body.data(), body.size(), reply.content.status);
  tag = absl::StrCat(absl::Hex(hash, absl::kZeroPad16));
}

http::reply unless_known(tagged_reply answer, const wait_headers& caller) {
  auto reply = std::move(answer.reply);
  if (reply.content.status >= 500) return reply;
  // As RFC 9110 says, an error of the handler goes before the condition.
  if (caller.expected_tags && reply.content.status < 400 &&
      !has_tag_of(reply, answer.tag, *caller.expected_tags))
    return api_error(412, "the answer does not have the ETag of If-Match");
  if (caller.knows(reply, answer.tag)) reply = {{304, "", reply.content.type}};
  absl::StrAppend(&reply.headers, "ETag: \"", answer.tag, "\"\r\n");
  return reply;
}

// The body is JSON without a line break. The header keeps nginx from gathering events.
http::reply as_event(const tagged_reply& answer, const wait_headers& caller) {
  const auto& [reply, tag] = answer;
  const auto status = reply.content.status;
  const auto* name = status == 200 ? "" : status == 202 ? "event: running\n" : "event: failure\n";
  return {{200,
           caller.knows(reply, tag)
               ? ":\n\n"
               : absl::StrCat(name, "id: ", tag, "\ndata: ", reply.content.body, "\n\n"),
           "text/event-stream"},
          "X-Accel-Buffering: no\r\n",
          http::reply::part::event};
}

}  // namespace troupe
