/// What a provider says about the machine that it sells. An empty text or a zero says nothing.
///
/// Most orders say nothing: then no memory is allocated.
public struct Attributes: Hashable, Sendable {
  /// `CONTINENT` or `CONTINENT-COUNTRY` in two capital letters each: `EU`, `EU-FR`.
  public var region: String {
    get { content.region }
    set { content.region = newValue }
  }
  /// How the GPUs are joined: `pcie`, `nvlink`, `infiniband`, …
  public var interconnect: String {
    get { content.interconnect }
    set { content.interconnect = newValue }
  }
  /// The driver's version.
  public var driver: String {
    get { content.driver }
    set { content.driver = newValue }
  }
  /// The numbers stated.
  public var numbers: NumericValues {
    get { content.numbers }
    set { content.numbers = newValue }
  }
  /// Which of these the provider's node read from the machine; the others its owner declares.
  public var probed: AttributeSet {
    get { content.probed }
    set { content.probed = newValue }
  }
  /// The notice before an interruption; nil in a firm offer.
  public var notice: InterruptionNotice? {
    get { box?.content.notice }
    set { content.notice = newValue }
  }

  private struct Content: Hashable {
    var region = ""
    var interconnect = ""
    var driver = ""
    var numbers = NumericValues()
    var probed = AttributeSet()
    var notice: InterruptionNotice?
  }

  private final class Box: Sendable {
    let content: Content
    init(_ content: Content) { self.content = content }
  }

  private var box: Box?

  private var content: Content {
    get { box?.content ?? Content() }
    set { box = newValue == Content() ? nil : Box(newValue) }
  }

  /// Attributes that say nothing.
  public init() { box = nil }

  /// Attributes; each left out says nothing.
  public init(
    region: String = "", interconnect: String = "", driver: String = "", numbers: NumericValues = NumericValues(),
    probed: AttributeSet = AttributeSet()
  ) {
    content = Content(
      region: region, interconnect: interconnect, driver: driver, numbers: numbers, probed: probed)
  }

  /// Whether nothing is said. O(1).
  public var isEmpty: Bool { box == nil }

  /// The attributes of which something is said.
  public var stated: AttributeSet { AttributeSet(Attribute.allCases.lazy.filter(states)) }

  /// Whether something is said of `attribute`.
  public func states(_ attribute: Attribute) -> Bool {
    switch attribute {
    case .region: !region.isEmpty
    case .interconnect: !interconnect.isEmpty
    case .driver: !driver.isEmpty
    case .number(let number): numbers[number] != 0
    }
  }

  /// Says of `attribute` what `others` say of it.
  public mutating func copy(_ attribute: Attribute, from others: Attributes) {
    switch attribute {
    case .region: region = others.region
    case .interconnect: interconnect = others.interconnect
    case .driver: driver = others.driver
    case .number(let number): numbers[number] = others.numbers[number]
    }
  }

  /// Equal content.
  public static func == (left: Self, right: Self) -> Bool {
    left.box === right.box || left.content == right.content
  }

  /// Feeds the content to `hasher`.
  public func hash(into hasher: inout Hasher) { hasher.combine(content) }
}
