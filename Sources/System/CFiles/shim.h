#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <fcntl.h>
#include <linux/stat.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <unistd.h>

/// Which file a path names: its inode, and when it was made, in nanoseconds since the Unix epoch. Gives whether the file
/// system says both. Swift's Glibc does not have `statx`.
static inline int file_birth(const char *path, uint64_t *inode, int64_t *nanoseconds) {
  struct statx status;
  const unsigned wanted = STATX_INO | STATX_BTIME;
  if (syscall(SYS_statx, AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, wanted, &status) != 0) return 0;
  if ((status.stx_mask & wanted) != wanted) return 0;
  *inode = status.stx_ino;
  *nanoseconds = status.stx_btime.tv_sec * 1000000000 + status.stx_btime.tv_nsec;
  return 1;
}
