import Market

/// A demand as fields of the API's `requirements`.
extension MachineDemand {
  /// The figures that a request requires.
  public init(_ requirements: RequirementsDocument?) throws(OrderError) {
    self.init()
    guard let requirements else { return }
    millicores = try Self.amount(requirements.minimumCores, "minimum_cores").map { $0 * 1000 }
    memoryMib = try Self.amount(requirements.minimumMemoryMib, "minimum_memory_mib")
    diskMib = try Self.amount(requirements.minimumDiskMib, "minimum_disk_mib")
    downloadMbps = try Self.amount(requirements.minimumDownloadMbps, "minimum_download_mbps")
    driver = try Self.version(requirements.minimumDriver, "minimum_driver", of: .driver)
    cuda = try Self.version(requirements.minimumCuda, "minimum_cuda", of: .cuda)
    speed = requirements.minimumSpeed
    for (word, text) in (requirements.atLeast ?? [:]).sorted(by: { $0.key < $1.key }) {
      self = combined(with: try Self.typed(text, for: word))
    }
  }

  private static func typed(_ text: String, for word: String) throws(OrderError) -> MachineDemand {
    guard let figure = Figure.allCases.first(where: { $0.word == word }) else {
      let words = Figure.allCases.map(\.word).joined(separator: ", ")
      throw .field("a key of at_least", value: "\"\(word.excerpt)\"", allowed: words)
    }
    guard let demand = MachineDemand(figure, atLeast: text) else {
      throw .field(word, value: "\"\(text.excerpt)\"", allowed: figure.allowed)
    }
    return demand
  }

  /// Requirements with this demand's figures added. A signed bid does not have them, so an answer repeats them this way.
  public func added(to requirements: RequirementsDocument?) -> RequirementsDocument? {
    guard !isEmpty else { return requirements }
    var document = requirements ?? RequirementsDocument()
    document.minimumCores = millicores.map { $0 / 1000 }
    document.minimumMemoryMib = memoryMib
    document.minimumDiskMib = diskMib
    document.minimumDownloadMbps = downloadMbps
    document.minimumDriver = driver?.description
    document.minimumCuda = cuda?.description
    document.minimumSpeed = speed
    return document
  }

  private static func amount(_ value: Int64?, _ field: String) throws(OrderError) -> Int64? {
    guard let value else { return nil }
    guard (1...Int64(UInt32.max)).contains(value) else {
      throw .field(field, value: "\(value)", allowed: "1 to \(UInt32.max)")
    }
    return value
  }

  private static func version(_ text: String?, _ field: String, of figure: Figure) throws(OrderError) -> DriverVersion?
  {
    guard let text else { return nil }
    guard let version = DriverVersion(text) else {
      throw .field(field, value: "\"\(text.excerpt)\"", allowed: figure.allowed)
    }
    return version
  }
}
