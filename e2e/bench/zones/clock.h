// Waits with a precision of microseconds, which the timers of Node and Go do not have.
#include <poll.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <time.h>

#define NEVER INT64_MAX
#define SECOND_NS 1000000000

static int64_t now_ns(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (int64_t)now.tv_sec * SECOND_NS + now.tv_nsec;
}

// By default, the kernel may end a wait 50 µs late. New threads inherit the setting.
static void make_timers_exact(void) { prctl(PR_SET_TIMERSLACK, 1); }

static void wait_until(struct pollfd *events, int count, int64_t due_ns) {
  int64_t rest_ns = due_ns - now_ns();
  if (rest_ns < 0) rest_ns = 0;
  struct timespec rest = {rest_ns / SECOND_NS, rest_ns % SECOND_NS};
  ppoll(events, count, due_ns == NEVER ? NULL : &rest, NULL);
}
