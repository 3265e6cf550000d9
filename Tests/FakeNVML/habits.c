// The habits of a real card, in front of the system's OpenCL. include/fakenvml.h describes them.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <glob.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

enum { invalid_device = -33, system_not_ready = 802, exclusive_process = 3, buffer_size_info = 0x1102 };
static const long long megabyte = 1000000, context_bytes = 450 * megabyte, display_bytes = 1000 * megabyte;
static const char description[] = "/etc/fake-nvml";

static long long allocated_bytes;
static int context_lock = -1;
static int is_walking;
static double walk_start;

// The number that a format finds in the last line that matches it.
static long long setting(const char *format, long long otherwise) {
  FILE *file = fopen(description, "re");
  if (file == NULL) abort();
  char line[512];
  while (fgets(line, sizeof line, file) != NULL) sscanf(line, format, &otherwise);
  fclose(file);
  return otherwise;
}

static void *real(const char *name) {
  static void *library;
  glob_t found;
  if (library == NULL && glob("/usr/lib/*-linux-gnu/libOpenCL.so.1", 0, NULL, &found) == 0) {
    library = dlopen(found.gl_pathv[0], RTLD_NOW);
  }
  if (library == NULL) abort();
  return dlsym(library, name);
}

static double seconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec + now.tv_nsec / 1e9;
}

// Every parameter of these functions is a number or a pointer, so the same nine words pass each of them on.
typedef uintptr_t word;
typedef word (*function)(word, word, word, word, word, word, word, word, word);
#define PARAMETERS word a, word b, word c, word d, word e, word f, word g, word h, word i
#define PASS_ON ((function)real(__func__))(a, b, c, d, e, f, g, h, i)
#define UNCHANGED(name) word name(PARAMETERS) { return PASS_ON; }

UNCHANGED(clGetPlatformIDs)
UNCHANGED(clGetDeviceIDs)
UNCHANGED(clGetDeviceInfo)
UNCHANGED(clCreateCommandQueue)
UNCHANGED(clReleaseCommandQueue)
UNCHANGED(clCreateProgramWithSource)
UNCHANGED(clBuildProgram)
UNCHANGED(clReleaseProgram)
UNCHANGED(clSetKernelArg)
UNCHANGED(clEnqueueNDRangeKernel)
UNCHANGED(clReleaseKernel)

int cuInit(void) { return setting("habit fabric %lld", 1) ? 0 : system_not_ready; }

word clCreateContext(PARAMETERS) {
  if (setting("mode %lld", 0) == exclusive_process) {
    int lock = open(description, O_RDONLY | O_CLOEXEC);
    int is_held = setting("use 0 %*d %lld", 0) > 0;
    if (is_held || flock(lock, LOCK_EX | LOCK_NB) != 0) {
      close(lock);
      *(int *)f = invalid_device;
      return 0;
    }
    context_lock = lock;
  }
  usleep(setting("habit start %lld", 0) * 1000);
  return PASS_ON;
}

word clReleaseContext(PARAMETERS) {
  if (context_lock >= 0) close(context_lock);
  context_lock = -1;
  return PASS_ON;
}

word clCreateBuffer(PARAMETERS) {
  allocated_bytes += c;
  long long free_bytes = (setting("gpu %lld", 0) - setting("use 0 %lld", 0)) << 20;
  if (setting("use 0 %*d %*d %lld", 0) && free_bytes - context_bytes - allocated_bytes < display_bytes) {
    fputs("the desktop has crashed\n", stderr);
    abort();
  }
  return PASS_ON;
}

word clReleaseMemObject(PARAMETERS) {
  size_t bytes = 0;
  ((function)real("clGetMemObjectInfo"))(a, buffer_size_info, sizeof bytes, (word)&bytes, 0, 0, 0, 0, 0);
  allocated_bytes -= bytes;
  return PASS_ON;
}

word clCreateKernel(PARAMETERS) {
  if (!is_walking && strcmp((const char *)b, "walk") == 0) {
    is_walking = 1;
    walk_start = seconds();
  }
  return PASS_ON;
}

// This is where a program waits for its kernels.
word clEnqueueReadBuffer(PARAMETERS) {
  word status = PASS_ON;
  double beyond_reach = 1 - (double)setting("habit reach %lld", 1000000) * megabyte / allocated_bytes;
  if (is_walking && beyond_reach > 0) usleep((seconds() - walk_start) * 12 * beyond_reach * 1e6);
  is_walking = 0;
  return status;
}
