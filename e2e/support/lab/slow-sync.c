// Preloaded into a member: each sync takes 400 ms longer while the file that SLOW_SYNC_FILE names exists.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static void delay(void) {
  if (access(getenv("SLOW_SYNC_FILE"), F_OK) == 0) usleep(400000);
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t length, off64_t offset) {
  if (fcntl(descriptor, F_GETFL) & O_DSYNC) delay();
  return syscall(SYS_pwrite64, descriptor, bytes, length, offset);
}

int fdatasync(int descriptor) {
  delay();
  return syscall(SYS_fdatasync, descriptor);
}
