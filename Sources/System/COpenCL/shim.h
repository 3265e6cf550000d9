// The functions of OpenCL 1.2 that are called here, declared after its specification. Nothing is linked: they are looked
// up in `libOpenCL.so.1`. Every object is an opaque pointer, and status 0 means success.
#include <stddef.h>
#include <stdint.h>

/// `clGetPlatformIDs`.
typedef int (*p2pcl_platforms)(unsigned room, void **platforms, unsigned *count);
/// `clGetDeviceIDs`.
typedef int (*p2pcl_devices)(void *platform, uint64_t kinds, unsigned room, void **devices, unsigned *count);
/// `clGetDeviceInfo`.
typedef int (*p2pcl_info)(void *device, unsigned name, size_t room, void *value, size_t *bytes);
/// `clCreateContext`.
typedef void *(*p2pcl_context)(void *options, unsigned count, void *const *devices, void *notify, void *, int *status);
/// `clCreateCommandQueue`.
typedef void *(*p2pcl_queue)(void *context, void *device, uint64_t options, int *status);
/// `clCreateProgramWithSource`.
typedef void *(*p2pcl_program)(void *context, unsigned count, const char *const *texts, size_t *lengths, int *status);
/// `clBuildProgram`.
typedef int (*p2pcl_build)(void *program, unsigned count, void **devices, const char *options, void *notify, void *);
/// `clCreateKernel`.
typedef void *(*p2pcl_kernel)(void *program, const char *name, int *status);
/// `clCreateBuffer`.
typedef void *(*p2pcl_buffer)(void *context, uint64_t flags, size_t bytes, const void *content, int *status);
/// `clReleaseMemObject`, and likewise for kernels, programs, queues and contexts.
typedef int (*p2pcl_release)(void *object);
/// `clSetKernelArg`, for a buffer or a number of 64 bits.
typedef int (*p2pcl_argument)(void *kernel, unsigned index, size_t bytes, const uint64_t *value);
/// `clEnqueueNDRangeKernel`.
typedef int (*p2pcl_run)(void *queue, void *kernel, unsigned dimensions, const size_t *offsets, const size_t *sizes,
                         const size_t *group, unsigned, void *after, void *event);
/// `clEnqueueReadBuffer`.
typedef int (*p2pcl_read)(void *queue, void *buffer, unsigned waits, size_t offset, size_t bytes, void *target, unsigned,
                          void *after, void *event);

static const uint64_t p2pcl_all_devices = 0xFFFFFFFF;
static const unsigned p2pcl_memory = 0x101F;
static const unsigned p2pcl_name = 0x102B;
/// A buffer that begins as a copy of the given content.
static const uint64_t p2pcl_copied = 1 << 5;
