// Linked into the release program, so that it loads with glibc 2.34 although it is built on a later one. These
// definitions take the place of the newer symbols that the statically linked libraries use.

#include <complex.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#define HIDDEN __attribute__((visibility("hidden")))

// glibc 2.35 gave these two new versions. cabs is the same function of a complex number, and has only one.
HIDDEN double hypot(double x, double y) { return cabs(__builtin_complex(x, y)); }
HIDDEN float hypotf(float x, float y) { return cabsf(__builtin_complex(x, y)); }

// New in glibc 2.36, where it also asks the kernel and aborts on failure. std::random_device refers to it.
HIDDEN uint32_t arc4random(void) {
  uint32_t value;
  if (getentropy(&value, sizeof value) != 0) abort();
  return value;
}
