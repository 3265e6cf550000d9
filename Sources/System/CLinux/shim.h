// Without _GNU_SOURCE, which gives some types of the system's headers other members than Swift's modules have.
#include <fcntl.h>
#include <linux/sched.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

// What Swift's Glibc does not have. Each gives -1 and sets errno when it fails.

/// Moves the calling thread into the network namespace that the descriptor names.
static inline int linux_join_network(int descriptor) { return (int)syscall(SYS_setns, descriptor, CLONE_NEWNET); }

/// Accepts a connection that programs started meanwhile do not inherit.
static inline int linux_accept(int listener) {
  return (int)syscall(SYS_accept4, listener, (void *)0, (void *)0, SOCK_CLOEXEC);
}

/// A descriptor that can be read from once the process has ended.
static inline int linux_open_process(pid_t process) { return (int)syscall(SYS_pidfd_open, process, 0); }

extern int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *actions, int first);

/// Lets a program that is started have no descriptors from `first` on.
static inline void linux_close_from(posix_spawn_file_actions_t *actions, int first) {
  posix_spawn_file_actions_addclosefrom_np(actions, first);
}

#ifndef __O_TMPFILE
#define __O_TMPFILE 020000000
#endif

/// A file without a name.
static inline int linux_open_unnamed(const char *folder) {
  return open(folder, __O_TMPFILE | O_DIRECTORY | O_RDWR | O_CLOEXEC, 0600);
}
