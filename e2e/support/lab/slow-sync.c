// Preloaded into a member: each sync takes 400 ms longer while the file that SLOW_SYNC_FILE names exists.
// That file gets one byte for each sync that blocks the event loop.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static void delay(void) {
  int file = open(getenv("SLOW_SYNC_FILE"), O_WRONLY | O_APPEND);
  if (file < 0) return;
  if (gettid() == getpid() && write(file, ".", 1) != 1) abort();
  close(file);
  usleep(400000);
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t length, off64_t offset) {
  if (fcntl(descriptor, F_GETFL) & O_DSYNC) delay();
  return syscall(SYS_pwrite64, descriptor, bytes, length, offset);
}

int fdatasync(int descriptor) {
  delay();
  return syscall(SYS_fdatasync, descriptor);
}

int fsync(int descriptor) {
  delay();
  return syscall(SYS_fsync, descriptor);
}
