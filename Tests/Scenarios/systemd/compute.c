// Stands in for NVIDIA's CUDA and OpenCL libraries in the virtual machine, where PoCL's compiler would take too long.
// It knows only the capacity check. On amd64, a function can leave out the trailing parameters that it does not read.

#include <glob.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

static char object;
static uint32_t *arguments[3];

static unsigned gpu_count(void) {
  glob_t found;
  return glob("/dev/nvidia[0-9]", 0, NULL, &found) == 0 ? found.gl_pathc : 0;
}

int cuInit(void) { return gpu_count() > 0 ? 0 : 100; }

int clGetPlatformIDs(unsigned room, void **platforms, unsigned *count) {
  *count = 1;
  return 0;
}

int clGetDeviceIDs(void *platform, uint64_t type, unsigned room, void **devices, unsigned *count) {
  *count = gpu_count();
  return 0;
}

void *clCreateContext(void) { return &object; }
void *clCreateCommandQueue(void) { return &object; }
void *clCreateProgramWithSource(void) { return &object; }
void *clCreateKernel(void) { return &object; }
int clBuildProgram(void) { return 0; }

void *clCreateBuffer(void *context, uint64_t flags, size_t size, void *content) {
  return memcpy(malloc(size), content, size);
}

int clSetKernelArg(void *kernel, unsigned index, size_t size, uint32_t **buffer) {
  arguments[index] = *buffer;
  return 0;
}

int clEnqueueNDRangeKernel(void *queue, void *kernel, unsigned dimensions, size_t *offsets, size_t *sizes) {
  size_t size = sizes[0];
  for (size_t row = 0; row < size; row++) {
    for (size_t step = 0; step < size; step++) {
      uint32_t factor = arguments[0][row * size + step];
      for (size_t column = 0; column < size; column++) {
        arguments[2][row * size + column] += factor * arguments[1][step * size + column];
      }
    }
  }
  return 0;
}

int clEnqueueReadBuffer(void *queue, void *buffer, unsigned blocks, size_t offset, size_t size, void *target) {
  memcpy(target, buffer, size);
  return 0;
}
