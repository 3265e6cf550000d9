import Market

/// The documents' fields by attribute, for those who go over all of them.
extension NumericAttribute {
  /// What an offer states, and the least or the most that a bid demands.
  fileprivate var fields:
    (stated: WritableKeyPath<AttributesDocument, Int64?>, demanded: WritableKeyPath<RequirementsDocument, Int64?>)
  {
    switch self {
    case .watts: (\.wattsPerGpu, \.maximumWattsPerGpu)
    case .co2: (\.gco2PerKwh, \.maximumGco2PerKwh)
    case .vram: (\.vramMib, \.minimumVramMib)
    }
  }
}

extension AttributesDocument {
  /// What is stated of one attribute.
  public subscript(attribute: NumericAttribute) -> Int64? {
    get { self[keyPath: attribute.fields.stated] }
    set { self[keyPath: attribute.fields.stated] = newValue }
  }

  /// Whether something is stated of `attribute`.
  func states(_ attribute: Attribute) -> Bool {
    switch attribute {
    case .region: region != nil
    case .interconnect: interconnect != nil
    case .driver: driver != nil
    case .number(let number): self[number] != nil
    }
  }
}

extension RequirementsDocument {
  /// The least or the most that is demanded of one attribute.
  public subscript(attribute: NumericAttribute) -> Int64? {
    get { self[keyPath: attribute.fields.demanded] }
    set { self[keyPath: attribute.fields.demanded] = newValue }
  }

  /// Whether something is demanded of `attribute`.
  func states(_ attribute: Attribute) -> Bool {
    switch attribute {
    case .region: regions != nil
    case .interconnect: interconnect != nil
    case .driver: false
    case .number(let number): self[number] != nil
    }
  }
}
