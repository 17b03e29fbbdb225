// An HTTP request, as a listener gives it to its handler.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::http {

struct request {
  // `name` is in lower case. Empty if there is no such header.
  std::string header(const std::string& name) const;

  std::string method;
  std::string path = {}, query = {};  // as they were sent, without the "?"
  std::string host = {};              // without the port; empty if the request names none
  std::map<std::string, std::string> headers = {};  // the values of one name are joined by commas
  std::string body = {};
};

// Sets path, query and host from the target of the request line and the headers. False if these
// name several hosts.
bool set_target(std::string target, request& of);

// Nothing if a "%" lacks its two digits.
std::optional<std::string> percent_decoded(std::string_view text);

// A web site can have its own name resolve to this machine, and then read the answers in a browser.
// It cannot do that under an IP address or `localhost`, and a browser always names a host.
bool may_be_of_web_site(const std::string& host);

}  // namespace troupe::http
