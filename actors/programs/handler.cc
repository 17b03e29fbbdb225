#include "actors/programs/handler.h"

#include "actors/protocol/recorder/machine_activity.h"
#include "caf/sec.hpp"

namespace troupe {

caf::message response_of_error(const request_result& r) {
  return caf::make_message(r.code != raft_errc::none ? make_error(r.code)
                                                     : error_in(*r.results.begin()));
}

caf::error error_of_exception() {
  std::string what = "an exception that is no std::exception";
  try {
    throw;
  } catch (const caf::error& e) {  // before std::exception, since an http_error is both
    // A log of requests must replay to the same state, so only this newer kind keeps its content.
    if (http_status_in(e) != 0) return e;
  } catch (const std::exception& e) {
    what = e.what();
  } catch (...) {  // NOLINT(bugprone-empty-catch): it has no text of its own
  }
  machine_activity::log_exception(what);
  return error_with_text(what);
}

caf::error error_with_text(const std::string& text) {
  return make_error(caf::sec::runtime_error, text);
}

caf::error error_with_enumerator(const codec::enumerators& names, int64_t value) {
  return error_with_text(names.contains(value) ? names.at(value) : std::to_string(value));
}

}  // namespace troupe
