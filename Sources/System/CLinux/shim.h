// Without _GNU_SOURCE, which gives some types of the system's headers other members than Swift's modules have.
#include <fcntl.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sched.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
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

/// The user who has the TCP socket at `own` that is connected to `peer`, or that listens if `peer` is NULL. Gives -1 if no
/// process has one: the kernel reports a closed socket as root's, and only its inode tells it apart.
static inline long linux_socket_owner(const struct sockaddr *own, const struct sockaddr *peer) {
  struct {
    struct nlmsghdr header;
    struct inet_diag_req_v2 body;
  } request = {
    .header = {.nlmsg_len = sizeof request, .nlmsg_type = SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST},
    .body = {.sdiag_family = (__u8)own->sa_family, .sdiag_protocol = IPPROTO_TCP, .idiag_states = ~0U,
             .id.idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}},
  };
  struct inet_diag_sockid *id = &request.body.id;
  const struct sockaddr *ends[] = {own, peer};
  for (int end = 0; end < 2 && ends[end] != 0; end++) {
    const struct sockaddr_in *v4 = (const struct sockaddr_in *)ends[end];
    const struct sockaddr_in6 *v6 = (const struct sockaddr_in6 *)ends[end];
    int is_v4 = own->sa_family == AF_INET;
    *(end == 0 ? &id->idiag_sport : &id->idiag_dport) = is_v4 ? v4->sin_port : v6->sin6_port;
    __builtin_memcpy(end == 0 ? id->idiag_src : id->idiag_dst, is_v4 ? (const void *)&v4->sin_addr : &v6->sin6_addr,
                     is_v4 ? sizeof v4->sin_addr : sizeof v6->sin6_addr);
  }
  struct {
    struct nlmsghdr header;
    struct inet_diag_msg body;
  } answer;
  int kernel = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (kernel < 0) return -1;
  int has_answer = send(kernel, &request, sizeof request, 0) > 0 &&
                   recv(kernel, &answer, sizeof answer, MSG_DONTWAIT) == sizeof answer &&
                   answer.header.nlmsg_type == SOCK_DIAG_BY_FAMILY;
  close(kernel);
  // Without such a connection, the kernel answers with a listener on the same port.
  int is_open = has_answer && answer.body.idiag_inode != 0 && answer.body.id.idiag_dport == id->idiag_dport;
  return is_open ? (long)answer.body.idiag_uid : -1;
}
