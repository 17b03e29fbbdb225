#include "proto/glog_warning.h"

#include <cstdio>
#include <mutex>
#include <string_view>

#include <absl/cleanup/cleanup.h>
#include <glog/logging.h>

namespace troupe::trace {
namespace {

ssize_t write_unless_warning(void* stream, const char* text, size_t size) {
  if (!std::string_view(text, size).starts_with("WARNING: Logging before InitGoogleLogging"))
    size = std::fwrite(text, 1, size, static_cast<FILE*>(stream));
  return static_cast<ssize_t>(size);
}

// The filter is never closed, because another thread may have read `stderr` meanwhile.
void log_through_filter(const std::function<void()>& log) {
  FILE* const original = stderr;
  FILE* const filter = ::fopencookie(original, "w", {.write = write_unless_warning});
  if (filter == nullptr) return log();
  std::setvbuf(filter, nullptr, _IONBF, 0);
  stderr = filter;
  const absl::Cleanup restore = [&] {
    if (stderr == filter) stderr = original;  // unless the program has replaced it meanwhile
  };
  log();
}

}  // namespace

// glog warns only before the first line of a process.
void without_glog_warning(const std::function<void()>& log) {
  static std::once_flag first_line;
  bool logged = false;
  if (!google::IsGoogleLoggingInitialized()) {
    std::call_once(first_line, [&] {
      log_through_filter(log);
      logged = true;
    });
  }
  if (!logged) log();
}

}  // namespace troupe::trace
