// `slow-syncs DELAY_US PROGRAM [ARGUMENT...]` becomes the program, whose every fsync and fdatasync first waits for that time.
// The kernel holds the call (seccomp_unotify(2)), so this also works for a static program such as etcd, and needs no root.
#define _GNU_SOURCE
#include <err.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "clock.h"

// Each thread of the program can wait in one sync.
#define HELD_MAX 1024

static int install_filter(void) {
  struct sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  };
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  // Without the second flag, each signal of Go's scheduler would begin the wait again. Without the third, some kernels slow the program.
  int flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) err(1, "prctl");
  int listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter);
  if (listener < 0) err(1, "cannot hold the syncs; that needs Linux 5.19");
  return listener;
}

static void hold_syncs(int listener, int64_t delay_ns, pid_t program) {
  struct { __u64 id; int64_t due_ns; } held[HELD_MAX];
  unsigned first = 0, end = 0;
  make_timers_exact();
  struct pollfd events[] = {{listener, POLLIN, 0}, {syscall(SYS_pidfd_open, program, 0), POLLIN, 0}};
  if (events[1].fd < 0) return;
  while (events[1].revents == 0) {
    wait_until(events, 2, first == end ? NEVER : held[first % HELD_MAX].due_ns);
    struct seccomp_notif call = {0};
    if ((events[0].revents & POLLIN) && ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
      held[end % HELD_MAX].id = call.id;
      held[end++ % HELD_MAX].due_ns = now_ns() + delay_ns;
    }
    for (; first != end && held[first % HELD_MAX].due_ns <= now_ns(); first++) {
      struct seccomp_notif_resp answer = {.id = held[first % HELD_MAX].id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
      ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer); // fails if the program has been killed
    }
  }
}

int main(int count, char **arguments) {
  if (count < 3) errx(2, "usage: slow-syncs DELAY_US PROGRAM [ARGUMENT...]");
  int listener = install_filter();
  pid_t program = getpid(), child = fork();
  if (child < 0) err(1, "fork");
  if (child == 0) {
    hold_syncs(listener, 1000 * atol(arguments[1]), program);
    return 0;
  }
  execvp(arguments[2], arguments + 2);
  err(1, "%s", arguments[2]);
}
