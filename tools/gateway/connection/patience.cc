#include "tools/gateway/connection/patience.h"

#include "tools/resp/writer.h"

namespace troupe::redis {

bool patience::on_reply(std::string_view reply) {
  const bool nothing = reply == resp::nil_reply || reply.starts_with(resp::nil_array_reply);
  if (!nothing) {
    *this = {};
    return true;
  }
  waits_ = true;
  is_asked_ = std::exchange(again_, false) && !over_;
  return false;
}

}  // namespace troupe::redis
