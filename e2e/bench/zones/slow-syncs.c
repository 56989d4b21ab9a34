// `slow-syncs DELAY_US syncs|writes PROGRAM [ARGUMENT...]` becomes the program, whose every fsync and fdatasync first waits for that time.
// With `writes`, so does each pwrite with O_DSYNC. The check slows all other pwrites, so it is only for a program that uses this flag,
// and that writes in its own process.
// The kernel holds the call (seccomp_unotify(2)), so this also works for a static program such as etcd, and needs no root.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "clock.h"

// Each thread of the program can wait in one sync.
#define HELD_MAX 1024

static int install_filter(int checks_writes) {
  struct sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_pwrite64, checks_writes ? 3 : 0, 0),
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

// To open this file for each call would take CPU time from only one of the servers. Each read shows what the descriptor refers to now.
static int fdinfo_of(pid_t program, int descriptor) {
  static int info = -1, described = -1;
  if (info >= 0 && descriptor == described) return info;
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/fdinfo/%d", program, descriptor);
  if (info >= 0) close(info);
  described = descriptor;
  return info = open(path, O_RDONLY);
}

static int is_sync(const struct seccomp_notif *call, pid_t program) {
  if (call->data.nr != SYS_pwrite64) return 1;
  char text[64] = {0};
  const char *flags = pread(fdinfo_of(program, call->data.args[0]), text, sizeof text - 1, 0) > 0 ? strstr(text, "flags:") : NULL;
  // In doubt, the call waits: a sync without its delay would flatter the program.
  return flags == NULL || (strtoul(flags + strlen("flags:"), NULL, 8) & O_DSYNC) != 0;
}

static void release(int listener, __u64 id) {
  struct seccomp_notif_resp answer = {.id = id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer); // fails if the program has been killed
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
      held[end % HELD_MAX].due_ns = now_ns() + delay_ns;
      if (is_sync(&call, program)) end++;
      else release(listener, call.id);
    }
    for (; first != end && held[first % HELD_MAX].due_ns <= now_ns(); first++) release(listener, held[first % HELD_MAX].id);
  }
}

int main(int count, char **arguments) {
  if (count < 4) errx(2, "usage: slow-syncs DELAY_US syncs|writes PROGRAM [ARGUMENT...]");
  int listener = install_filter(strcmp(arguments[2], "writes") == 0);
  pid_t program = getpid(), child = fork();
  if (child < 0) err(1, "fork");
  if (child == 0) {
    hold_syncs(listener, 1000 * atol(arguments[1]), program);
    return 0;
  }
  execvp(arguments[3], arguments + 3);
  err(1, "%s", arguments[3]);
}
