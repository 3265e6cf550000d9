import Market
import NodeAPI
import NodeConsole
import NodeCrypto
import TestIdentifiers
import Testing

@testable import APIFixtures

@Suite("Machines and terms as text")
struct ProviderTextTests {
  private let terms = ProviderTermsDocument(
    requiresCover: false, creditMicros: 5_000_000, earlyEnd: .timeUsed, payments: ["bank"])
  private let machine = machineDocument(gigabytes: 128) {
    $0.downloadMbps = 10_000
    $0.uploadMbps = 10_000
    $0.driver = "570.124.06"
    $0.largestMachineGpus = 8
    $0.measured.append(.driver)
  }
  private let narrow = DocumentText(network: network, now: noon, calendar: utc, colours: false, width: 80)

  private func cells(ofRowWith word: String, in text: String) -> [String] {
    let row = text.split(separator: "\n").first { $0.contains(word) } ?? ""
    return row.split(separator: /\s{2,}/).map(String.init)
  }

  @Test("a provider's own instructions are called an arrangement")
  func arrangement() {
    let offer = orderDocument {
      $0.machine = machine
      $0.terms = terms
      $0.terms?.payments = ["other"]
    }
    let shown = narrow.book(BookDocument(gpuClass: "h100-sxm-80g", offers: [offer], bids: []))
    #expect(shown.contains("accepts payment by arrangement"))
  }

  @Test("a book marks declared and unknown figures, and names providers without a profile")
  func book() {
    let known = orderDocument {
      $0.machine = machine
      $0.terms = terms
      $0.attributes = AttributesDocument()
      $0.attributes?.driver = "535"
    }
    let unknown = orderDocument { $0.owner = .init(String(repeating: "7", count: 64)) }
    let shown = narrow.book(BookDocument(gpuClass: "h100-sxm-80g", offers: [known, known, unknown], bids: []))
    #expect(
      cells(ofRowWith: "128 GB", in: shown) == [
        "aabbccddee", "8", "128 GB", "250 GB", "10000/10000*", "570.124.06", "?", "8",
      ])
    #expect(shown.ranges(of: "128 GB").count == 1 && !shown.contains("535"))
    #expect(shown.contains("No machine details are published for: 7777777777."))
    #expect(shown.contains("at aabbccddee: 5.00 USD credit; ending early costs the time used or held; accepts bank."))
  }

  @Test("a quote shows the figures of the whole lease, and keeps its price in a narrow terminal", arguments: [60, 80])
  func quote(width: Int) {
    let start = noon + 100 * hour
    var piece = QuoteDocument.Piece(
      offer: .init(String(repeating: "1", count: 64)), provider: .init(String(repeating: "2", count: 64)),
      providerRecord: RecordDocument(), gpuClass: "h100-sxm-80g", gpus: 4, startMs: start, endMs: start + hour,
      priceMicros: 2_170_000, totalMicros: 8_680_000)
    piece.machine = MachineDocument(gpus: 4, perGPU: machine, offeredDriver: nil, isProbed: false)
    let plan = QuoteDocument.Plan(pieces: [piece])
    let quote = QuoteDocument(
      gpuClasses: ["h100-sxm-80g"], gpus: 4, durationMs: hour, startMs: start, endMs: start + hour, priceMicros: nil,
      minimumGpus: 4, requirements: nil, currency: "USD", cheapest: plan, soonest: plan)
    let shown = DocumentText(network: network, now: noon, calendar: utc, colours: false, width: width).quote(quote)
    #expect(cells(ofRowWith: "512 GB", in: shown).prefix(5) == ["2222222222", "4", "32", "512 GB", "1000 GB"])
    #expect(shown.contains("2.17"))
    let tableRows = shown.split(separator: "\n").filter { $0.contains("  ") }
    #expect(tableRows.allSatisfy { $0.count <= 80 }, "\(shown)")
  }

  @Test("a waiting bid repeats its figures and says that its providers are fixed")
  func bid() throws {
    let asked = try order("bid 1 h100-sxm-80g at 2 for 1h ram 64g cuda 12.8").requirements
    let shown = text().order(orderDocument(side: .bid) { $0.requirements = asked })
    #expect(shown.contains("at least 64 GB RAM, CUDA 12.8 or later") && shown.contains("list of providers is fixed"))
    #expect(!text().order(orderDocument(side: .bid)).contains("fixed"))
  }

  @Test("a profile that is missing is unknown")
  func profile() {
    var profile = ProfileDocument(node: String(repeating: "9", count: 64), own: false)
    #expect(narrow.profile(profile).contains("are unknown"))
    profile.signedMs = noon
    profile.machines = [.init(gpuClass: "h100-sxm-80g", machine: machine)]
    #expect(cells(ofRowWith: "128 GB", in: narrow.profile(profile)).prefix(3) == ["h100-sxm-80g", "8", "128 GB"])
  }
}
