#include "tools/node/signals.h"

#include <atomic>
#include <csignal>

namespace troupe::tools {
namespace {

std::atomic<bool> failure = false;

}  // namespace

void prepare_signals() {
  sigset_t set;
  sigemptyset(&set);
  for (const int s : {SIGTERM, SIGINT, SIGHUP}) sigaddset(&set, s);
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  // A write then fails instead: to a closed connection, and beyond `ulimit -f` as on a full disk.
  for (const int s : {SIGPIPE, SIGXFSZ}) std::signal(s, SIG_IGN);
  // Terminals send these to programs in the background, and would stop the node.
  for (const int s : {SIGTTIN, SIGTTOU}) std::signal(s, SIG_IGN);
  for (const int s : {SIGUSR1, SIGUSR2}) std::signal(s, SIG_IGN);
}

void report_failure() { failure = true; }

bool has_failed() { return failure; }

}  // namespace troupe::tools
