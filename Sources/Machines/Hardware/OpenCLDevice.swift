import COpenCL
import Glibc

/// A device that computes through OpenCL, which NVIDIA's and AMD's drivers both have.
///
/// Nothing that it allocates is released: it is for a process that ends after one product on each device.
public struct OpenCLDevice {
  /// Why a device does not compute.
  public struct Failure: Error, CustomStringConvertible {
    /// The function that failed, and its status.
    public let description: String
  }

  /// The library that finds the makers' drivers.
  public static let libraryName = "libOpenCL.so.1"

  private typealias Object = UnsafeMutableRawPointer?

  private static let source = """
    kernel void multiply(global const uint *left, global const uint *right, global uint *product) {
      size_t size = get_global_size(0), column = get_global_id(0), row = get_global_id(1);
      uint sum = 0;
      for (size_t step = 0; step < size; step++) sum += left[row * size + step] * right[step * size + column];
      product[row * size + column] = sum;
    }
    """

  private let device: Object

  /// The devices of all drivers.
  public static func all() throws(Failure) -> [OpenCLDevice] {
    let platforms: p2pcl_platforms = try function("clGetPlatformIDs")
    let devices: p2pcl_devices = try function("clGetDeviceIDs")
    return list { platforms($0, $1, $2) }
      .flatMap { platform in list { devices(platform, p2pcl_all_devices, $0, $1, $2) } }
      .map(OpenCLDevice.init)
  }

  /// The product of two matrices of `size` rows and columns modulo 2^32, as the bytes of its numbers.
  public func multiply(_ left: [UInt32], _ right: [UInt32], size: Int) throws(Failure) -> [UInt8] {
    precondition(left.count == size * size && right.count == size * size)
    let context = try make("clCreateContext", p2pcl_context.self) { $0(nil, 1, [device], nil, nil, &$1) }
    let queue = try make("clCreateCommandQueue", p2pcl_queue.self) { $0(context, device, 0, &$1) }
    let program = try make("clCreateProgramWithSource", p2pcl_program.self) { create, status in
      Self.source.withCString { create(context, 1, [$0], nil, &status) }
    }
    try call("clBuildProgram", p2pcl_build.self) { $0(program, 0, nil, "", nil, nil) }
    let kernel = try make("clCreateKernel", p2pcl_kernel.self) { $0(program, "multiply", &$1) }
    let bytes = size * size * 4
    var buffers: [Object] = []
    for content in [left, right, [UInt32](repeating: 0, count: size * size)] {
      let buffer = try make("clCreateBuffer", p2pcl_buffer.self) { $0(context, p2pcl_copied, bytes, content, &$1) }
      try call("clSetKernelArg", p2pcl_argument.self) {
        $0(kernel, UInt32(buffers.count), MemoryLayout<Object>.size, [buffer])
      }
      buffers.append(buffer)
    }
    try call("clEnqueueNDRangeKernel", p2pcl_run.self) { $0(queue, kernel, 2, nil, [size, size], nil, 0, nil, nil) }
    var product = [UInt8](repeating: 0, count: bytes)
    try call("clEnqueueReadBuffer", p2pcl_read.self) { $0(queue, buffers[2], 1, 0, bytes, &product, 0, nil, nil) }
    return product
  }

  /// What a function lists. OpenCL reports an empty list as a failure.
  private static func list(
    _ fill: (UInt32, UnsafeMutablePointer<Object>, UnsafeMutablePointer<UInt32>) -> Int32
  ) -> [Object] {
    var objects = [Object](repeating: nil, count: 1024)
    var count: UInt32 = 0
    return fill(UInt32(objects.count), &objects, &count) == 0 ? Array(objects.prefix(Int(count))) : []
  }

  private static func function<Function>(_ name: String) throws(Failure) -> Function {
    guard let symbol = dlopen(libraryName, RTLD_NOW).flatMap({ dlsym($0, name) }) else {
      throw Failure(description: dlerror().map { String(cString: $0) } ?? "\(name) was not found")
    }
    return unsafeBitCast(symbol, to: Function.self)
  }

  private func call<Function>(_ name: String, _: Function.Type, _ body: (Function) -> Int32) throws(Failure) {
    let status = body(try Self.function(name))
    guard status == 0 else { throw Failure(description: "\(name) failed with status \(status)") }
  }

  private func make<Function>(
    _ name: String, _ type: Function.Type, _ body: (Function, inout Int32) -> Object
  ) throws(Failure) -> Object {
    var object: Object = nil
    try call(name, type) { function in
      var status: Int32 = 0
      object = body(function, &status)
      return status
    }
    return object
  }
}
