// `slow-hop DELAY_US PORT TARGET_PORT` relays TCP connections on the loopback interface, and delays all bytes in both directions.
// It prints a line when it listens. Many kernels of virtual machines have no netem, and this needs no root.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "clock.h"

struct chunk {
  struct chunk *next;
  int64_t due_ns;
  ssize_t length;
  char bytes[];
};

struct direction { int from, to; };

static int64_t delay_ns;
static struct sockaddr_in target;

static struct sockaddr_in loopback(const char *port) {
  return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(atoi(port)), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

static void *forward(void *argument) {
  struct direction *direction = argument;
  struct chunk *first = NULL, *last = NULL;
  struct pollfd source = {direction->from, POLLIN, 0};
  char buffer[256 * 1024];
  while (source.fd >= 0 || first != NULL) {
    wait_until(&source, 1, first == NULL ? NEVER : first->due_ns);
    if (source.revents != 0) {
      int64_t due_ns = now_ns() + delay_ns;
      ssize_t length = read(source.fd, buffer, sizeof buffer);
      if (length <= 0) {
        source.fd = -1;
        continue;
      }
      struct chunk *chunk = malloc(sizeof *chunk + length);
      *chunk = (struct chunk){NULL, due_ns, length};
      memcpy(chunk->bytes, buffer, length);
      *(first == NULL ? &first : &last->next) = chunk;
      last = chunk;
    }
    while (first != NULL && first->due_ns <= now_ns()) {
      struct chunk *chunk = first;
      if (send(direction->to, chunk->bytes, chunk->length, MSG_NOSIGNAL) != chunk->length) source.fd = -1;
      first = chunk->next;
      free(chunk);
    }
  }
  shutdown(direction->to, SHUT_RDWR);
  return NULL;
}

static void *relay(void *argument) {
  int near = (intptr_t)argument, far = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(near, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  setsockopt(far, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (connect(far, (struct sockaddr *)&target, sizeof target) == 0) {
    pthread_t thread;
    struct direction there = {near, far}, back = {far, near};
    if (pthread_create(&thread, NULL, forward, &back) != 0) errx(1, "cannot start a thread");
    forward(&there);
    pthread_join(thread, NULL);
  }
  close(near);
  close(far);
  return NULL;
}

int main(int count, char **arguments) {
  if (count != 4) errx(2, "usage: slow-hop DELAY_US PORT TARGET_PORT");
  delay_ns = 1000 * atol(arguments[1]);
  struct sockaddr_in address = loopback(arguments[2]);
  target = loopback(arguments[3]);
  make_timers_exact();
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 64) != 0) err(1, "port %s", arguments[2]);
  puts("listening");
  fflush(stdout);
  for (;;) {
    pthread_t thread;
    intptr_t near = accept(listener, NULL, NULL);
    if (near < 0 || pthread_create(&thread, NULL, relay, (void *)near) != 0) err(1, "cannot accept a connection");
    pthread_detach(thread);
  }
}
