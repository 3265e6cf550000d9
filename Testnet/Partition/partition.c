#define _GNU_SOURCE
#include "partition.h"

#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <sys/socket.h>
#include <unistd.h>

static int cut_ports = -1;
static int changes = -1;

static bool is_cut_off(const struct sockaddr *address) {
  if (cut_ports < 0 || address == NULL || address->sa_family != AF_INET) return false;
  char mark = 0;
  off_t port = ntohs(((const struct sockaddr_in *)address)->sin_port);
  return pread(cut_ports, &mark, 1, port) == 1 && mark != 0;
}

int connect(int socket, __CONST_SOCKADDR_ARG address, socklen_t length) {
  if (is_cut_off(address.__sockaddr__)) {
    errno = EHOSTUNREACH;
    return -1;
  }
  int (*real_connect)(int, const struct sockaddr *, socklen_t) = dlsym(RTLD_NEXT, "connect");
  return real_connect(socket, address.__sockaddr__, length);
}

static void shut_down_cut_connections(void) {
  DIR *descriptors = opendir("/proc/self/fd");
  if (descriptors == NULL) return;
  for (struct dirent *entry; (entry = readdir(descriptors)) != NULL;) {
    int descriptor = atoi(entry->d_name);
    struct sockaddr_storage peer;
    socklen_t length = sizeof peer;
    bool is_connected = getpeername(descriptor, (struct sockaddr *)&peer, &length) == 0;
    if (is_connected && is_cut_off((struct sockaddr *)&peer)) shutdown(descriptor, SHUT_RDWR);
  }
  closedir(descriptors);
}

static void *follow_changes(void *unused) {
  char events[4096];
  while (read(changes, events, sizeof events) > 0) shut_down_cut_connections();
  return unused;
}

__attribute__((constructor)) static void start(void) {
  const char *path = getenv("TESTNET_CUT_PORTS");
  if (path == NULL) return;
  cut_ports = open(path, O_RDONLY | O_CLOEXEC);
  changes = inotify_init1(IN_CLOEXEC);
  if (cut_ports < 0 || changes < 0 || inotify_add_watch(changes, path, IN_CLOSE_WRITE) < 0) {
    perror(path);
    exit(1);
  }
  // The programs that a node starts reach other nodes only through it.
  unsetenv("TESTNET_CUT_PORTS");
  unsetenv("LD_PRELOAD");

  // The new thread inherits this mask, and so leaves all signals to the node.
  sigset_t all, former;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &former);
  pthread_t thread;
  pthread_create(&thread, NULL, follow_changes, NULL);
  pthread_sigmask(SIG_SETMASK, &former, NULL);
}
