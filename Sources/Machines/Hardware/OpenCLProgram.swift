import COpenCL

/// Kernels that are compiled for one device, with a queue that runs them in order.
///
/// Any thread may use OpenCL's objects, except for kernels, which are therefore made for each call.
public final class OpenCLProgram: @unchecked Sendable {
  /// Memory on the device.
  public final class Buffer: @unchecked Sendable {
    fileprivate let handle: OpenCLDevice.Object
    fileprivate let bytes: Int

    fileprivate init(_ handle: OpenCLDevice.Object, bytes: Int) {
      self.handle = handle
      self.bytes = bytes
    }

    deinit { OpenCLDevice.release(handle, with: "clReleaseMemObject") }
  }

  private let context: OpenCLDevice.Object
  private let queue: OpenCLDevice.Object
  private let program: OpenCLDevice.Object

  /// Compiles OpenCL C.
  public init(_ source: String, on device: OpenCLDevice) throws(OpenCLDevice.Failure) {
    let context = try OpenCLDevice.make("clCreateContext", p2pcl_context.self) {
      $0(nil, 1, [device.handle], nil, nil, &$1)
    }
    self.context = context
    queue = try OpenCLDevice.make("clCreateCommandQueue", p2pcl_queue.self) { $0(context, device.handle, 0, &$1) }
    program = try OpenCLDevice.make("clCreateProgramWithSource", p2pcl_program.self) { create, status in
      source.withCString { create(context, 1, [$0], nil, &status) }
    }
    try OpenCLDevice.call("clBuildProgram", p2pcl_build.self) { $0(program, 0, nil, "", nil, nil) }
  }

  /// A GPU in exclusive mode is free for another program afterwards.
  deinit {
    OpenCLDevice.release(program, with: "clReleaseProgram")
    OpenCLDevice.release(queue, with: "clReleaseCommandQueue")
    OpenCLDevice.release(context, with: "clReleaseContext")
  }

  /// A buffer, which a driver may allocate only when a kernel first uses it.
  public func buffer(bytes: Int, copying content: UnsafeRawPointer? = nil) throws(OpenCLDevice.Failure) -> Buffer {
    let flags = content == nil ? 0 : p2pcl_copied
    let handle = try OpenCLDevice.make("clCreateBuffer", p2pcl_buffer.self) { $0(context, flags, bytes, content, &$1) }
    return Buffer(handle, bytes: bytes)
  }

  public func buffer<Number: BitwiseCopyable>(copying numbers: [Number]) throws(OpenCLDevice.Failure) -> Buffer {
    try buffer(bytes: numbers.count * MemoryLayout<Number>.stride, copying: numbers)
  }

  /// Starts a kernel whose parameters are buffers, followed by numbers of the type `ulong`.
  ///
  /// - Parameter group: the size of a work group; nil lets the driver choose.
  public func enqueue(_ name: String, buffers: [Buffer], numbers: [UInt64] = [], items: [Int], group: [Int]? = nil)
    throws(OpenCLDevice.Failure)
  {
    let kernel = try OpenCLDevice.make("clCreateKernel", p2pcl_kernel.self) { $0(program, name, &$1) }
    // NVIDIA's driver is reported to keep a buffer for as long as a kernel that has used it.
    defer { OpenCLDevice.release(kernel, with: "clReleaseKernel") }
    let arguments = buffers.map { UInt64(UInt(bitPattern: $0.handle)) } + numbers
    for (index, argument) in arguments.enumerated() {
      try OpenCLDevice.call("clSetKernelArg", p2pcl_argument.self) { $0(kernel, UInt32(index), 8, [argument]) }
    }
    try OpenCLDevice.call("clEnqueueNDRangeKernel", p2pcl_run.self) {
      $0(queue, kernel, UInt32(items.count), nil, items, group, 0, nil, nil)
    }
    // Once the kernel is in the queue, the driver keeps them.
    withExtendedLifetime(buffers) {}
  }

  /// Waits for all kernels, and reads a buffer.
  public func read<Number: FixedWidthInteger & BitwiseCopyable>(_ buffer: Buffer) throws(OpenCLDevice.Failure)
    -> [Number]
  {
    var numbers = [Number](repeating: 0, count: buffer.bytes / MemoryLayout<Number>.stride)
    try OpenCLDevice.call("clEnqueueReadBuffer", p2pcl_read.self) {
      $0(queue, buffer.handle, 1, 0, buffer.bytes, &numbers, 0, nil, nil)
    }
    return numbers
  }
}
