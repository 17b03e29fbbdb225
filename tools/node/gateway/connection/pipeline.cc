#include "tools/node/gateway/connection/pipeline.h"

#include <vector>

#include "tools/node/kv/format/entry.h"

namespace troupe::redis {

std::string encode_pipeline(frames_view commands, size_t most) {
  const auto bound = kv::encode_number(static_cast<int64_t>(most));
  std::vector<std::string_view> args{bound};
  args.insert(args.end(), commands.begin(), commands.end());
  std::string all;
  kv::encode(kv::op::pipeline, 0, args, all);
  return all;
}

std::optional<frames_view> replies_of_pipeline(std::string_view result) {
  const auto end = result.find("\r\n");
  int64_t count = 0;
  if (!result.starts_with(':') || end == std::string_view::npos ||
      !kv::parse_integer(result.substr(1, end - 1), count))
    return std::nullopt;
  const frames_view replies(result.substr(end + 2), static_cast<uint32_t>(count));
  if (!frames_view::well_formed(replies.bytes(), replies.size())) return std::nullopt;
  return replies;
}

}  // namespace troupe::redis
