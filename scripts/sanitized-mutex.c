// Makes Swift's Mutex visible to the thread sanitizer. Only `scripts/build races` links this file.
//
// A contended Mutex waits in libswiftSynchronization, which is not instrumented, so the sanitizer would report
// everything that it guards. This replaces that wait. No thread sleeps in the kernel then, and unlocking always takes
// the inlined path, which is instrumented.
#include <sched.h>
#include <stdatomic.h>
#include <stdint.h>

#define SWIFT_METHOD __attribute__((swiftcall))
#define SWIFT_SELF __attribute__((swift_context))

SWIFT_METHOD void lock_contended(uint32_t thread, SWIFT_SELF _Atomic uint32_t *owner)
    __asm__("$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF");

SWIFT_METHOD void lock_contended(uint32_t thread, SWIFT_SELF _Atomic uint32_t *owner) {
  for (;;) {
    uint32_t nobody = 0;
    if (atomic_compare_exchange_weak_explicit(owner, &nobody, thread, memory_order_acquire, memory_order_relaxed)) {
      return;
    }
    sched_yield();
  }
}
