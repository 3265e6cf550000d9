// The functions are declared from the library's public reference, not with the program's own header, so that a mistake
// in that header shows.

#define _GNU_SOURCE
#include "include/fakenvml.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { success = 0, uninitialized = 1, invalid_argument = 2, not_supported = 3, insufficient_size = 7,
       driver_not_loaded = 9 };
enum { maximum_gpus = 32, maximum_rules = 32, text_size = 96, link_count = 18 };

typedef int nvmlReturn_t;

typedef struct {
  unsigned long long total;
  unsigned long long free;
  unsigned long long used;
} nvmlMemory_t;

typedef struct {
  char busIdLegacy[16];
  unsigned int domain, bus, device, pciDeviceId, pciSubSystemId;
  char busId[32];
} nvmlPciInfo_t;

typedef struct gpu {
  unsigned long long mebibytes;
  long milliwatts;
  int mig;
  int links;
  unsigned long long used_mebibytes;
  unsigned processes;
  unsigned display;
  unsigned number;
  char name[text_size];
} *nvmlDevice_t;

static struct gpu gpus[maximum_gpus];
static unsigned gpu_count;
static char driver[text_size];
static int cuda;
static unsigned compute_mode;
// With a prefix, only the GPUs whose device files exist are reported, as in a real container.
static char node_prefix[text_size];
static unsigned listed_count;
static int is_initialized;
static struct rule {
  char function[64];
  int status;
  int index;
  int hangs;
} rules[maximum_rules];
static unsigned rule_count;

static void add_rule(const char *function, int status, int index, int hangs) {
  if (rule_count == maximum_rules) abort();
  struct rule *rule = &rules[rule_count++];
  snprintf(rule->function, sizeof rule->function, "%s", function);
  rule->status = status;
  rule->index = index;
  rule->hangs = hangs;
}

static void read_line(char *line) {
  char word[64];
  int status = 0;
  int index = -1;
  struct gpu gpu = {.used_mebibytes = 1};
  line[strcspn(line, "\n")] = 0;
  if (sscanf(line, "driver %95s", driver) == 1) return;
  if (sscanf(line, "nodes %95s", node_prefix) == 1) return;
  if (sscanf(line, "cuda %d", &cuda) == 1) return;
  if (sscanf(line, "mode %u", &compute_mode) == 1) return;
  if (strncmp(line, "habit ", 6) == 0) return;
  if (sscanf(line, "gpu %llu %ld %d %d %95[^\n]", &gpu.mebibytes, &gpu.milliwatts, &gpu.mig, &gpu.links, gpu.name) == 5) {
    if (gpu_count == maximum_gpus) abort();
    gpu.number = listed_count++;
    char node[2 * text_size];
    snprintf(node, sizeof node, "%s%u", node_prefix, gpu.number);
    if (node_prefix[0] == 0 || access(node, F_OK) == 0) gpus[gpu_count++] = gpu;
  } else if (sscanf(line, "use %d %llu %u %u", &index, &gpu.used_mebibytes, &gpu.processes, &gpu.display) == 4) {
    if (index < 0 || (unsigned)index >= gpu_count) abort();
    gpus[index].used_mebibytes = gpu.used_mebibytes;
    gpus[index].processes = gpu.processes;
    gpus[index].display = gpu.display;
  } else if (sscanf(line, "fail %63s %d %d", word, &status, &index) >= 2) {
    add_rule(word, status, index, 0);
  } else if (sscanf(line, "hang %63s", word) == 1) {
    add_rule(word, 0, -1, 1);
  } else if (line[0] != 0) {
    fprintf(stderr, "fakenvml: not understood: %s\n", line);
    abort();
  }
}

// The status that the description gives for a call, or success.
static nvmlReturn_t outcome(const char *function, nvmlDevice_t device) {
  for (unsigned number = 0; number < rule_count; number++) {
    struct rule *rule = &rules[number];
    if (strcmp(rule->function, function) != 0) continue;
    if (rule->index >= 0 && device != &gpus[rule->index]) continue;
    while (rule->hangs) pause();
    return rule->status;
  }
  return is_initialized ? success : uninitialized;
}

static nvmlReturn_t copy(const char *text, char *to, unsigned length) {
  if (strlen(text) >= length) return insufficient_size;
  strcpy(to, text);
  return success;
}

nvmlReturn_t nvmlInit_v2(void) {
  const char *path = getenv("FAKE_NVML");
  // What an engine runs in a container does not get the variables of its devices.
  if (path == NULL && access("/etc/fake-nvml", R_OK) == 0) path = "/etc/fake-nvml";
  if (path == NULL) return driver_not_loaded;
  FILE *file = fopen(path, "r");
  if (file == NULL) abort();
  char line[512];
  gpu_count = listed_count = rule_count = compute_mode = 0;
  while (fgets(line, sizeof line, file) != NULL) read_line(line);
  fclose(file);
  is_initialized = 1;
  nvmlReturn_t status = outcome("nvmlInit_v2", NULL);
  is_initialized = status == success;
  return status;
}

nvmlReturn_t nvmlShutdown(void) {
  nvmlReturn_t status = outcome("nvmlShutdown", NULL);
  is_initialized = 0;
  return status;
}

nvmlReturn_t nvmlSystemGetDriverVersion(char *version, unsigned int length) {
  nvmlReturn_t status = outcome("nvmlSystemGetDriverVersion", NULL);
  return status != success ? status : copy(driver, version, length);
}

nvmlReturn_t nvmlSystemGetCudaDriverVersion(int *version) {
  nvmlReturn_t status = outcome("nvmlSystemGetCudaDriverVersion", NULL);
  if (status != success) return status;
  *version = cuda;
  return cuda > 0 ? success : not_supported;
}

nvmlReturn_t nvmlDeviceGetCount_v2(unsigned int *count) {
  nvmlReturn_t status = outcome("nvmlDeviceGetCount_v2", NULL);
  if (status == success) *count = gpu_count;
  return status;
}

nvmlReturn_t nvmlDeviceGetHandleByIndex_v2(unsigned int index, nvmlDevice_t *device) {
  if (index >= gpu_count) return invalid_argument;
  nvmlReturn_t status = outcome("nvmlDeviceGetHandleByIndex_v2", &gpus[index]);
  if (status == success) *device = &gpus[index];
  return status;
}

nvmlReturn_t nvmlDeviceGetName(nvmlDevice_t device, char *name, unsigned int length) {
  nvmlReturn_t status = outcome("nvmlDeviceGetName", device);
  return status != success ? status : copy(device->name, name, length);
}

nvmlReturn_t nvmlDeviceGetUUID(nvmlDevice_t device, char *uuid, unsigned int length) {
  nvmlReturn_t status = outcome("nvmlDeviceGetUUID", device);
  if (status != success) return status;
  char text[text_size];
  snprintf(text, sizeof text, "GPU-00000000-0000-4000-8000-%012ld", (long)device->number);
  return copy(text, uuid, length);
}

nvmlReturn_t nvmlDeviceGetMemoryInfo(nvmlDevice_t device, nvmlMemory_t *memory) {
  nvmlReturn_t status = outcome("nvmlDeviceGetMemoryInfo", device);
  if (status != success) return status;
  memory->total = device->mebibytes << 20;
  memory->used = device->used_mebibytes << 20;
  memory->free = memory->total - memory->used;
  return success;
}

nvmlReturn_t nvmlDeviceGetUtilizationRates(nvmlDevice_t device, unsigned int *percentages) {
  percentages[0] = 87;
  percentages[1] = 12;
  return outcome("nvmlDeviceGetUtilizationRates", device);
}

// Always the power limit, as on most GPUs under full load.
nvmlReturn_t nvmlDeviceGetCurrentClocksThrottleReasons(nvmlDevice_t device, unsigned long long *reasons) {
  *reasons = 4;
  return outcome("nvmlDeviceGetCurrentClocksThrottleReasons", device);
}

nvmlReturn_t nvmlDeviceGetTemperature(nvmlDevice_t device, int sensor, unsigned int *celsius) {
  if (sensor != 0) return invalid_argument;
  *celsius = 64;
  return outcome("nvmlDeviceGetTemperature", device);
}

nvmlReturn_t nvmlDeviceGetPowerUsage(nvmlDevice_t device, unsigned int *milliwatts) {
  *milliwatts = 61600;
  return outcome("nvmlDeviceGetPowerUsage", device);
}

nvmlReturn_t nvmlDeviceGetEnforcedPowerLimit(nvmlDevice_t device, unsigned int *milliwatts) {
  nvmlReturn_t status = outcome("nvmlDeviceGetEnforcedPowerLimit", device);
  if (status != success) return status;
  if (device->milliwatts < 0) return not_supported;
  *milliwatts = (unsigned)device->milliwatts;
  return success;
}

nvmlReturn_t nvmlDeviceGetMigMode(nvmlDevice_t device, unsigned int *current, unsigned int *pending) {
  nvmlReturn_t status = outcome("nvmlDeviceGetMigMode", device);
  if (status != success) return status;
  if (device->mig < 0) return not_supported;
  *current = *pending = (unsigned)device->mig;
  return success;
}

nvmlReturn_t nvmlDeviceGetNvLinkState(nvmlDevice_t device, unsigned int link, unsigned int *is_active) {
  nvmlReturn_t status = outcome("nvmlDeviceGetNvLinkState", device);
  if (status != success) return status;
  if (device->links < 0) return not_supported;
  if (link >= link_count) return invalid_argument;
  // The last links are up, so that a program that only checks the first one fails the test.
  *is_active = link >= link_count - (unsigned)device->links;
  return success;
}

static void locate(long index, nvmlPciInfo_t *pci) {
  memset(pci, 0, sizeof *pci);
  pci->bus = 0x1a + (unsigned)index;
}

nvmlReturn_t nvmlDeviceGetPciInfo_v3(nvmlDevice_t device, nvmlPciInfo_t *pci) {
  locate(device - gpus, pci);
  return outcome("nvmlDeviceGetPciInfo_v3", device);
}

// The GPUs are bridged in pairs.
nvmlReturn_t nvmlDeviceGetNvLinkRemotePciInfo_v2(nvmlDevice_t device, unsigned int link, nvmlPciInfo_t *pci) {
  if (link >= link_count) return invalid_argument;
  locate((device - gpus) ^ 1, pci);
  return outcome("nvmlDeviceGetNvLinkRemotePciInfo_v2", device);
}

nvmlReturn_t nvmlDeviceGetDisplayActive(nvmlDevice_t device, unsigned int *is_active) {
  *is_active = device->display;
  return outcome("nvmlDeviceGetDisplayActive", device);
}

nvmlReturn_t nvmlDeviceGetComputeMode(nvmlDevice_t device, unsigned int *mode) {
  *mode = compute_mode;
  return outcome("nvmlDeviceGetComputeMode", device);
}

nvmlReturn_t nvmlDeviceGetPersistenceMode(nvmlDevice_t device, unsigned int *mode) {
  *mode = 0;
  return outcome("nvmlDeviceGetPersistenceMode", device);
}

nvmlReturn_t nvmlDeviceGetComputeRunningProcesses_v3(nvmlDevice_t device, unsigned int *count, void *infos) {
  (void)infos;
  nvmlReturn_t status = outcome("nvmlDeviceGetComputeRunningProcesses_v3", device);
  if (status != success) return status;
  unsigned room = *count;
  *count = device->processes;
  return room < device->processes ? insufficient_size : success;
}
