#ifndef P2PNODE_FAULTS_H
#define P2PNODE_FAULTS_H

#include <stdint.h>

/// The faults of the disk and clock of a process into which the library is preloaded (LD_PRELOAD).
///
/// | variable | |
/// |---|---|
/// | `P2PFAULTS_ROOT` | the directory whose files are affected: those directly in it, by absolute path |
/// | `P2PFAULTS_STATE` | a directory with `control`, which is this structure, and `disk/`, what a loss of power would leave |
///
/// `control` is mapped into memory, so a change of the file takes effect at once. The process itself only writes the
/// counters.
///
/// `disk/` has each file as of its last successful sync. A new file appears there when it or its directory is synced; a
/// deleted one disappears when its directory is synced. The lock, the socket and SQLite's shared memory (`-shm`) are
/// left out, since they have no meaning after a restart.
struct p2pfaults_control {
  /// Added to the machine's clock, in milliseconds.
  int64_t clock_offset_ms;
  /// Which sync from now on fails with EIO: 1 is the next one, 0 is none. As on Linux, the process then takes the data
  /// for synced, but it is not in `disk/`.
  int64_t failing_sync;
  /// 1: no file can grow (ENOSPC).
  int64_t is_full;
  /// 1: nothing can be written (EROFS).
  int64_t is_read_only;
  /// The delay of each sync in microseconds.
  int64_t sync_delay_us;
  /// The number of syncs so far, including failed ones.
  int64_t syncs;
  /// The number of calls that failed because of this structure.
  int64_t failures;
  /// Added to the machine's clock and to its time since the boot, in milliseconds. To the process, this time has passed.
  int64_t skipped_ms;
};

#endif
