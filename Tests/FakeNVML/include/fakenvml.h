#ifndef P2PNODE_FAKENVML_H
#define P2PNODE_FAKENVML_H

// A stand-in for NVIDIA's management library, for tests. A test copies it as `libnvidia-ml.so.1` into a directory that
// LD_LIBRARY_PATH names. The file named by FAKE_NVML describes the machine, line by line:
//
//   driver VERSION
//   gpu MIB MILLIWATTS MIG LINKS NAME…    MIG is 0, 1 or -1 for a GPU without it; LINKS that are up, or -1
//   use INDEX MIB PROCESSES DISPLAY       what other programs use of a GPU above; DISPLAY is 0 or 1
//   fail FUNCTION STATUS [INDEX]          the function gives the status, of the GPU at INDEX only when it is given
//   hang FUNCTION                         the function never returns
//   mode NUMBER                           NVML's compute mode; in mode 3, a GPU has one context at a time
//
// Under the names `libOpenCL.so.1` and `libcuda.so.1`, it passes OpenCL's calls on to the system's library, and adds the
// habits of a real card to its one GPU. A display crashes the program that leaves it less than 1 GB. These lines add more:
//
//   habit reach MB                        random reads slow down beyond so much memory, sevenfold at twice as much
//   habit start MS                        opening the GPU takes so long
//   habit fabric 0                        the fabric is not running, so CUDA does not start
//
// Without the variable the library answers that there is no driver (status 9).

#endif
