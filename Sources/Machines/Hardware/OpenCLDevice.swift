import COpenCL
import Glibc

/// A device that computes through OpenCL, which NVIDIA's and AMD's drivers both have.
public struct OpenCLDevice: @unchecked Sendable {
  /// Why a device does not compute.
  public struct Failure: Error, CustomStringConvertible {
    /// The function that failed, and its status.
    public let description: String
  }

  /// The library that finds the makers' drivers.
  public static let libraryName = "libOpenCL.so.1"

  typealias Object = UnsafeMutableRawPointer?

  private static let source = """
    kernel void multiply(global const uint *left, global const uint *right, global uint *product) {
      size_t size = get_global_size(0), column = get_global_id(0), row = get_global_id(1);
      uint sum = 0;
      for (size_t step = 0; step < size; step++) sum += left[row * size + step] * right[step * size + column];
      product[row * size + column] = sum;
    }
    """

  let handle: Object

  /// The devices of all drivers.
  public static func all() throws(Failure) -> [OpenCLDevice] {
    let platforms: p2pcl_platforms = try function("clGetPlatformIDs")
    let devices: p2pcl_devices = try function("clGetDeviceIDs")
    return list { platforms($0, $1, $2) }
      .flatMap { platform in list { devices(platform, p2pcl_all_devices, $0, $1, $2) } }
      .map(OpenCLDevice.init)
  }

  /// The maker's name for it.
  public func name() throws(Failure) -> String {
    var bytes = [UInt8](repeating: 0, count: 256)
    try Self.call("clGetDeviceInfo", p2pcl_info.self) { $0(handle, p2pcl_name, bytes.count, &bytes, nil) }
    return String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
  }

  /// The size of its memory.
  public func memoryBytes() throws(Failure) -> Int64 {
    var bytes: Int64 = 0
    try Self.call("clGetDeviceInfo", p2pcl_info.self) { $0(handle, p2pcl_memory, 8, &bytes, nil) }
    return bytes
  }

  /// The product of two matrices of `size` rows and columns modulo 2^32, as the bytes of its numbers.
  public func multiply(_ left: [UInt32], _ right: [UInt32], size: Int) throws(Failure) -> [UInt8] {
    precondition(left.count == size * size && right.count == size * size)
    let program = try OpenCLProgram(Self.source, on: self)
    let product = try program.buffer(copying: [UInt32](repeating: 0, count: size * size))
    let buffers = [try program.buffer(copying: left), try program.buffer(copying: right), product]
    try program.enqueue("multiply", buffers: buffers, items: [size, size])
    return try program.read(product)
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

  static func call<Function>(_ name: String, _: Function.Type, _ body: (Function) -> Int32) throws(Failure) {
    let status = body(try Self.function(name))
    guard status == 0 else { throw Failure(description: "\(name) failed with status \(status)") }
  }

  /// A failure could only be ignored.
  static func release(_ object: Object, with name: String) { try? call(name, p2pcl_release.self) { $0(object) } }

  static func make<Function>(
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
