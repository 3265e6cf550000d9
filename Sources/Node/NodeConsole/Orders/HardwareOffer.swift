import Market
import NodeAPI

/// An offer of this machine's GPUs: `offer from-hardware at 2.10 for 12h`. What the line leaves out is read from the
/// machine and marked as probed; what it states is declared, as in every offer.
public struct HardwareOffer: Hashable, Sendable {
  /// The word that follows `offer` in such a line.
  public static let word = "from-hardware"

  /// How many of the GPUs are for sale; nil for all of the class.
  public var gpus: Int64?
  /// The class; nil when the machine has only one.
  public var gpuClass: String?
  /// All other fields; its class and its number of GPUs are ignored.
  public var order: OrderRequest

  /// The request, completed with what the machine has.
  ///
  /// - Parameters:
  ///   - machine: the machine's GPUs, with their classes.
  ///   - network: the network's classes, in whose order several are listed.
  /// - Throws: ``HardwareOfferError`` when the machine lacks what the line offers, or has several classes to choose
  ///   from.
  public func request(
    from machine: DevicesDocument, network: [NetworkDocument.GPUClassDocument]
  ) throws(HardwareOfferError) -> OrderRequest {
    let offered = try choose(from: machine, network: network)
    let available = Int64(offered.devices.count)
    let gpus = gpus ?? available
    guard gpus <= available else {
      throw .tooMany(gpus: gpus, available: available, gpuClass: offered.gpuClass)
    }
    var request = order
    request.gpuClasses = [offered.gpuClass]
    request.gpus = gpus
    request.attributes = Self.attributes(of: offered.devices, declared: order.attributes ?? AttributesDocument())
    return request
  }

  private func choose(
    from machine: DevicesDocument, network: [NetworkDocument.GPUClassDocument]
  ) throws(HardwareOfferError) -> (gpuClass: String, devices: [DeviceDocument]) {
    guard !machine.devices.isEmpty else { throw .noGPUs(machine.sources) }
    let whole = machine.devices.filter { !$0.partitioned }
    guard !whole.isEmpty else { throw .onlyPartitioned(machine.devices.count) }
    let groups = network.compactMap { gpuClass in
      let members = whole.filter { $0.gpuClass == gpuClass.id }
      return members.isEmpty ? nil : (gpuClass: gpuClass.id, devices: members)
    }
    let counts = groups.map { HardwareOfferError.Group(gpuClass: $0.gpuClass, gpus: $0.devices.count) }
    guard let first = groups.first else { throw .unknownClass(advice: machine.advice) }
    if let gpuClass {
      guard let group = groups.first(where: { $0.gpuClass == gpuClass }) else { throw .notHere(gpuClass, here: counts) }
      return group
    }
    guard groups.count == 1 else { throw .severalClasses(counts) }
    return first
  }

  /// Attributes that hold for each of `devices`. What `declared` states takes precedence.
  private static func attributes(
    of devices: [DeviceDocument], declared: AttributesDocument
  ) -> AttributesDocument {
    var attributes = declared
    var probed: [String] = []
    func fill<Value>(_ path: WritableKeyPath<AttributesDocument, Value?>, _ name: String, _ value: Value?) {
      guard attributes[keyPath: path] == nil, let value else { return }
      attributes[keyPath: path] = value
      probed.append(name)
    }
    // A buyer may get any of them, so the lowest value counts.
    fill(\.interconnect, "interconnect", common(devices.map(\.interconnect)))
    fill(\.driver, "driver", common(devices.map(\.driver)).flatMap(Self.attributeText))
    let watts = devices.compactMap(\.wattsPerGpu)
    fill(\.wattsPerGpu, "watts", watts.count == devices.count ? watts.max() : nil)
    fill(\.vramMib, "vram", devices.map(\.vramMib).min())
    attributes.probed = probed.isEmpty ? nil : probed
    return attributes
  }

  /// `text` in the form of an attribute; nil when it has none.
  private static func attributeText(_ text: String) -> String? {
    let text = text.lowercased()
    return !text.isEmpty && OrderRules.isAttributeText(text) ? text : nil
  }

  /// The value that all have in common; nil when one differs or has none.
  private static func common(_ values: [String?]) -> String? { Set(values).count == 1 ? values[0] : nil }
}

/// Why this machine's GPUs cannot be offered as the line asks.
public enum HardwareOfferError: Error, Hashable, Sendable {
  /// The GPUs of one class.
  public struct Group: Hashable, Sendable, CustomStringConvertible {
    public let gpuClass: String
    /// How many of them the machine has.
    public let gpus: Int

    /// `4 x h100-sxm-80g`.
    public var description: String { "\(gpus) x \(gpuClass)" }
  }

  /// There is no GPU; with what the sources said.
  case noGPUs([DeviceSourceDocument])
  /// All GPUs are cut into instances.
  case onlyPartitioned(Int)
  /// No GPU belongs to a class of the network; with the advice for each kind of GPU.
  case unknownClass(advice: [String])
  /// There are several classes, and the line names none.
  case severalClasses([Group])
  /// The machine has no GPU of the class that the line names; with what it has.
  case notHere(String, here: [Group])
  /// The line offers more GPUs than there are.
  case tooMany(gpus: Int64, available: Int64, gpuClass: String)
}

extension HardwareOfferError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .noGPUs(let sources):
      let reasons = sources.map { "\($0.source): \($0.detail ?? "it has no GPU")" }
      return "no GPU was found on this machine (\(reasons.joined(separator: "; ")))"
    case .onlyPartitioned(let count):
      return "all \(count) GPUs are partitioned, and only whole GPUs can be sold. To turn partitioning off, run "
        + "`nvidia-smi -mig 0` or `amd-smi set -C SPX`"
    case .unknownClass(let advice):
      return (["none of this machine's GPUs can be offered."] + advice).joined(separator: " ")
    case .severalClasses(let groups):
      return "this machine has GPUs of \(groups.count) classes (\(Self.list(groups))); name one of them: "
        + "offer from-hardware \(groups[0].gpuClass) at …"
    case .notHere(let gpuClass, let here):
      return "this machine has no \(gpuClass) GPU; it has \(Self.list(here))"
    case .tooMany(let gpus, let available, let gpuClass):
      return "the number of GPUs is \(gpus); allowed: 1 to \(available), the number of \(gpuClass) GPUs in this machine"
    }
  }

  private static func list(_ groups: [Group]) -> String {
    groups.map(\.description).joined(separator: ", ")
  }
}
