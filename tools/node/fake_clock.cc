// For LD_PRELOAD in tests. The file $HOME/clock has two numbers: for how many seconds the machine
// has been suspended, and by how many its clock was set.
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include <climits>
#include <cstdio>
#include <cstdlib>

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): libc's names are reserved
extern "C" int clock_gettime(clockid_t clock, timespec* time) {
  const auto code = static_cast<int>(::syscall(SYS_clock_gettime, clock, time));
  const bool real = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  if (code != 0 || (clock != CLOCK_BOOTTIME && !real)) return code;
  char path[PATH_MAX];
  std::snprintf(path, sizeof path, "%s/clock", std::getenv("HOME"));
  long suspended = 0, set = 0;
  if (std::FILE* file = std::fopen(path, "r")) {
    if (std::fscanf(file, "%ld %ld", &suspended, &set) != 2) suspended = set = 0;
    std::fclose(file);
  }
  time->tv_sec += suspended + (real ? set : 0);
  return 0;
}
