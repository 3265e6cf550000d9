// The functions of the NVIDIA Management Library that are called here, declared after its public reference (NVML API
// Reference Guide). Nothing is linked: the functions are looked up in `libnvidia-ml.so.1`, which comes with the driver.
// Status 0 means success.

/// A GPU, opaque.
typedef struct p2pnvml_device_s *p2pnvml_device;

/// What `nvmlDeviceGetMemoryInfo` fills, in bytes.
typedef struct {
  unsigned long long total;
  unsigned long long free;
  unsigned long long used;
} p2pnvml_memory;

/// What `nvmlDeviceGetPciInfo_v3` and `nvmlDeviceGetNvLinkRemotePciInfo_v2` fill.
typedef struct {
  char legacy_id[16];
  unsigned int domain;
  unsigned int bus;
  unsigned int device;
  unsigned int device_id;
  unsigned int subsystem_id;
  char id[32];
} p2pnvml_pci;

/// `nvmlInit_v2`, `nvmlShutdown`.
typedef int (*p2pnvml_call)(void);
/// `nvmlSystemGetDriverVersion`: a text of at most `length` bytes with its final zero.
typedef int (*p2pnvml_system_text)(char *text, unsigned int length);
/// `nvmlSystemGetCudaDriverVersion`.
typedef int (*p2pnvml_system_number)(int *number);
/// `nvmlDeviceGetCount_v2`.
typedef int (*p2pnvml_count)(unsigned int *count);
/// `nvmlDeviceGetHandleByIndex_v2`.
typedef int (*p2pnvml_handle)(unsigned int index, p2pnvml_device *device);
/// `nvmlDeviceGetName`, `nvmlDeviceGetUUID`.
typedef int (*p2pnvml_device_text)(p2pnvml_device device, char *text, unsigned int length);
/// `nvmlDeviceGetMemoryInfo`.
typedef int (*p2pnvml_device_memory)(p2pnvml_device device, p2pnvml_memory *memory);
/// `nvmlDeviceGetEnforcedPowerLimit`, in milliwatts; `nvmlDeviceGetDisplayActive` and `nvmlDeviceGetPersistenceMode`, 0 or
/// 1; `nvmlDeviceGetComputeMode`: 0 is the default, 2 prohibited, and 1 and 3 exclusive.
typedef int (*p2pnvml_device_number)(p2pnvml_device device, unsigned int *number);
/// `nvmlDeviceGetUtilizationRates`: two percentages, of the time in which kernels ran and in which memory was accessed.
typedef int (*p2pnvml_device_load)(p2pnvml_device device, unsigned int *percentages);
/// `nvmlDeviceGetCurrentClocksThrottleReasons`.
typedef int (*p2pnvml_device_bits)(p2pnvml_device device, unsigned long long *bits);
/// `nvmlDeviceGetMigMode`: 0 is off, 1 is on.
typedef int (*p2pnvml_device_mig)(p2pnvml_device device, unsigned int *current, unsigned int *pending);
/// `nvmlDeviceGetNvLinkState`: 0 is inactive, 1 is active.
typedef int (*p2pnvml_device_link)(p2pnvml_device device, unsigned int link, unsigned int *state);
/// `nvmlDeviceGetTemperature`: sensor 0 is the chip's.
typedef int (*p2pnvml_device_sensor)(p2pnvml_device device, unsigned int sensor, unsigned int *celsius);
/// `nvmlDeviceGetPciInfo_v3`.
typedef int (*p2pnvml_device_pci)(p2pnvml_device device, p2pnvml_pci *pci);
/// `nvmlDeviceGetNvLinkRemotePciInfo_v2`.
typedef int (*p2pnvml_link_pci)(p2pnvml_device device, unsigned int link, p2pnvml_pci *pci);
/// `nvmlDeviceGetComputeRunningProcesses_v3`. Without room for the processes, it only counts them.
typedef int (*p2pnvml_device_processes)(p2pnvml_device device, unsigned int *count, void *processes);

/// The longest texts with their final zero.
enum { p2pnvml_text_bytes = 96 };
/// The most NVLinks that a GPU has.
enum { p2pnvml_links = 18 };
