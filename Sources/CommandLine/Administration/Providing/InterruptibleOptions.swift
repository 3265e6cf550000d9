import ArgumentParser
import CommandSupport
import Market
import NodeAPI
import Standing

/// The options of `provide` for hours that the owner can take back.
struct InterruptibleOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Also sell hours that you can take back, at a price such as 0.20 or 50%, or none. With --price none, sell only those.",
      valueName: "amount"))
  var interruptible: String?
  @Option(help: ArgumentHelp("How long their renters are warned before that (default: 2m).", valueName: "span"))
  var notice: String?

  var isGiven: Bool { interruptible != nil || notice != nil }

  /// Refuses what would be invalid with any firm price.
  func check(in genesis: Genesis) throws {
    guard isGiven, interruptible != StandingOfferDocument.noPrice else { return }
    var offer = StandingOfferDocument(gpus: "all", price: "index")
    offer.interruptible = "50%"
    apply(to: &offer, replacing: offer)
    do { _ = try StandingOffer(offer, genesis: genesis) } catch {
      throw CommandFailure("--\(error.name)", is: error.value, allowed: error.allowed)
    }
  }

  /// What the options leave out stays as it is in the current offer.
  func apply(to offer: inout StandingOfferDocument, replacing current: StandingOfferDocument?) {
    let isTurnedOff = interruptible == StandingOfferDocument.noPrice
    offer.interruptible = isTurnedOff ? nil : interruptible ?? current?.interruptible
    offer.notice = isTurnedOff ? notice : notice ?? current?.notice
  }
}
