import Glibc

/// NVIDIA's CUDA driver, as the dynamic loader finds it.
public enum CUDADriver {
  /// Why CUDA does not start.
  public struct Failure: Error, CustomStringConvertible {
    public let description: String
  }

  private typealias Initializer = @convention(c) (UInt32) -> Int32

  /// Makes the first call of every CUDA program. It can fail on a GPU on which NVML and OpenCL work.
  public static func start() throws(Failure) {
    guard let library = dlopen("libcuda.so.1", RTLD_NOW), let symbol = dlsym(library, "cuInit") else {
      throw Failure(description: dlerror().map { String(cString: $0) } ?? "libcuda.so.1 cannot be loaded")
    }
    let status = unsafeBitCast(symbol, to: Initializer.self)(0)
    guard status == 0 else { throw Failure(description: "cuInit failed with error \(status)") }
  }
}
