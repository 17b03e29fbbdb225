#include "proto/logging/async_stderr.h"

#include <ext/stdio_sync_filebuf.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <iostream>

#include "proto/logging/log_queue.h"

namespace troupe {
namespace {

// Never destroyed: its thread may be stuck in a write, and others log until the process is gone.
log_queue* stderr_queue = nullptr;

ssize_t enqueue(void*, const char* text, size_t size) {
  stderr_queue->add({text, size});
  return static_cast<ssize_t>(size);
}

void flush_queue() { stderr_queue->flush_before_exit(std::chrono::seconds(1)); }

void flush_and_die(int number) {
  flush_queue();
  std::signal(number, SIG_DFL);
  std::raise(number);
}

void flush_on(int number) {
  struct sigaction present {};
  if (::sigaction(number, nullptr, &present) == 0 && present.sa_handler == SIG_DFL)
    std::signal(number, flush_and_die);
}

}  // namespace

// The stream is replaced, rather than a sink added to glog, because CAF, RocksDB and the C++
// runtime print to it directly.
void make_stderr_async() {
  if (stderr_queue != nullptr) return;
  FILE* const stream = ::fopencookie(nullptr, "w", {nullptr, enqueue, nullptr, nullptr});
  if (stream == nullptr) return;
  stderr_queue = new log_queue(STDERR_FILENO, 4 << 20);
  std::setvbuf(stream, nullptr, _IONBF, 0);
  stderr = stream;
  std::cerr.rdbuf(new __gnu_cxx::stdio_sync_filebuf<char>(stream));
  std::clog.rdbuf(std::cerr.rdbuf());
  std::atexit(flush_queue);
  std::at_quick_exit(flush_queue);
  for (const int number : {SIGABRT, SIGSEGV, SIGBUS, SIGILL, SIGFPE}) flush_on(number);
}

uint64_t dropped_log_lines() { return stderr_queue == nullptr ? 0 : stderr_queue->dropped(); }

}  // namespace troupe
