import ArgumentParser
import CommandSupport
import Market
import NodeAPI
import Standing

/// The options of `provide` that say when, where and in what sizes the GPUs are sold.
struct SaleOptions: ParsableArguments {
  private static let always: String = "always"

  @Option(
    help: ArgumentHelp(
      "When to sell, by this machine's clock. 23:00-18:00 keeps your evenings (default: always).", valueName: "hours"))
  var hours: String?

  @Option(help: ArgumentHelp("Where the machine is, such as EU-FR.", valueName: "region"))
  var region: String?

  @Option(help: ArgumentHelp("The fewest GPUs that you rent out in one lease (default: 1).", valueName: "count"))
  var minGpus: Int?

  var isGiven: Bool { hours != nil || region != nil || minGpus != nil }

  func validate() throws {
    if let minGpus, minGpus < 1 { throw ValidationError("--min-gpus must be at least 1.") }
  }

  func check(in genesis: Genesis) throws {
    var offer = StandingOfferDocument(gpus: "all", price: "index")
    offer.hours = hours.map { PlainText.withHyphens($0) }
    offer.region = region
    do { _ = try StandingOffer(offer, genesis: genesis) } catch {
      throw CommandFailure("--\(error.name)", is: error.value, allowed: error.allowed)
    }
  }

  /// The options with the hours that a new provider names.
  func askingForHours(_ dialog: SetupDialog, in genesis: Genesis) async throws -> SaleOptions {
    guard hours == nil else { return self }
    return try await dialog.ask("Hours to sell, such as 23:00-18:00 to keep evenings", suggestion: Self.always) {
      answer in
      var options = self
      options.hours = answer
      try options.check(in: genesis)
      return options
    }
  }

  /// What the options leave out stays as it is in the current offer.
  func apply(to offer: inout StandingOfferDocument, replacing current: StandingOfferDocument?) {
    offer.hours = hours?.lowercased() == Self.always ? nil : hours ?? current?.hours
    offer.region = region ?? current?.region
    offer.smallest = minGpus.map { "\($0)" } ?? current?.smallest
  }
}
