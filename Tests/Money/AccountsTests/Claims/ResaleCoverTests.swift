import Leases
import Market
import NodeCore
import NodeCrypto
import Settlement
import Testing

@testable import Accounts
@testable import Claims
@testable import LeaseFixtures
@testable import Payments

@Suite("Resales, credit and failures")
struct ResaleCoverTests {
  private var shop = Shop { $0.rules.earlyMilliseconds = 0 }
  private let buyer = Identity(seed: [UInt8](repeating: 4, count: 32))
  private let offer = OrderID(word0: 0, word1: 0, word2: 0, word3: 77)

  /// Rents 101 hours for 404 USD, and resells the last hundred.
  private mutating func resell(at micros: Int64, paying paid: Int64 = 0) -> (Sale, ClaimID) {
    let sale = shop.sell(minutes: 101 * 60)
    if paid > 0 { shop.receive(paid) }
    shop.run(to: 2)
    let claim = shop.resell(sale, at: micros)
    shop.post(.listed(offer, for: claim))
    return (sale, claim)
  }

  @Test("only covered hours stay on sale after their holder leaves", arguments: [(0, 16), (200, 396), (404, 400)])
  mutating func abandoned(paid: Int64, kept: Int64) {
    shop = Shop {
      $0.rules.earlyMilliseconds = 0
      $0.knownMicros = 200 * dollar
    }
    let (sale, claim) = resell(at: 900 * dollar, paying: paid * dollar)
    shop.leave(sale)
    shop.skip(30 * second)
    #expect(shop.heldMicros(claim) == 400 * dollar, "the offer can still trade")
    shop.followListings()
    shop.restart()
    shop.followListings()
    #expect(shop.heldMicros(claim) == kept * dollar)
    #expect(shop.listing(claim)?.price != nil)
    #expect(shop.status(claim)?.note.contains("took back") == (kept < 400))
    #expect(shop.owed(by: renter) == (404 - paid) * dollar)
  }

  @Test("many keys together hold no more than the budget")
  mutating func manyKeys() {
    shop = Shop { $0.strangersMicros = 50 * dollar }
    var claims: [ClaimID] = []
    // Ending is no longer free by then.
    shop.skip(5 * minute)
    for number in UInt8(10)..<16 {
      let key = Identity(seed: [UInt8](repeating: number, count: 32))
      let sale = shop.sell(to: key, minutes: 6000)
      claims.append(shop.resell(sale, at: 900 * dollar, by: key))
      shop.leave(sale, as: key)
    }
    shop.followListings()
    #expect((1...50 * dollar).contains(claims.sum(shop.heldMicros)))
  }

  @Test("a resale that is withdrawn after its lease has ended holds nothing")
  mutating func withdrawn() {
    let (sale, claim) = resell(at: 900 * dollar)
    shop.leave(sale)
    shop.instruct(.cancel, on: claim)
    shop.followListings()
    #expect(shop.status(claim)?.stage == .closed)
    #expect(shop.heldMicros(claim) == 0)
  }

  @Test("hours go on sale below their cost only while the holder covers the difference")
  mutating func discount() {
    let (_, claim) = resell(at: 2 * dollar)
    #expect(shop.listing(claim)?.price?.micros == 2 * dollar)
    shop.instruct(.reprice(Price(micros: dollar)), on: claim)
    #expect(shop.listing(claim)?.price == nil)
    #expect(shop.status(claim)?.note.contains("not on sale") == true)
    shop.receive(200 * dollar)
    #expect(shop.listing(claim)?.price?.micros == dollar)
    #expect(shop.status(claim)?.note == "")
  }

  @Test("deposits cover the losses of all strangers together only within the budget")
  mutating func deposits() {
    let (_, claim) = resell(at: 1)
    let other = shop.sell(to: buyer, from: 15 * minute, minutes: 6000)
    _ = shop.resell(other, at: 1, by: buyer)
    var core = shop.core
    for (key, isOnSale) in [(renter, true), (buyer, false)] {
      var funds = Funds(keys: [key.nodeID])
      funds.deposit = Int128(404 * dollar)
      core.accounts.credit.note(funds, of: key.nodeID)
      let listing = core.listings(now: shop.now).first { $0.claim == claim }
      #expect((listing?.price != nil) == isOnSale)
    }
  }

  @Test("a holder gets back what a stranger buys, resells and abandons")
  mutating func nested() {
    let (_, claim) = resell(at: 2 * dollar, paying: 404 * dollar)
    shop.run(to: 45)
    let bought = shop.sell(to: buyer, from: 60 * minute, minutes: 6000, offer: offer)
    _ = shop.resell(bought, at: 900 * dollar, by: buyer)
    shop.leave(bought, as: buyer)
    shop.followListings()
    shop.followListings()
    #expect(shop.file(claim)?.posting(.hours, to: renter.nodeID)?.micros == 16 * dollar)
  }

  @Test("hours on sale hold up a new key, and a forced one credits them once, sold or not")
  mutating func rotation() {
    let (sale, claim) = resell(at: 2 * dollar, paying: 404 * dollar)
    shop.sell(to: buyer, from: 120 * minute, minutes: 60, offer: offer)
    shop.leave(sale)
    #expect(shop.core.unfinishedBusiness(now: shop.now).claims == [claim])
    shop.skip(0)
    #expect(shop.file(claim)?.expectedMicros == 3_800_000)
    for _ in 0..<2 {
      shop.restart(after: minute, newKey: Identity(seed: [UInt8](repeating: 9, count: 32)))
      #expect(shop.owed(by: renter) == -400 * dollar)
      #expect(shop.status(claim)?.excusedGPUSeconds == 720_000)
      #expect(shop.file(claim)?.expectedMicros == 0)
      #expect(shop.status(claim)?.note.contains("replaced its key") == true)
    }
  }

  @Test("a renter ends its booking at no cost once the provider runs under a new key")
  func abandonedBooking() {
    var books = Books()
    let sale = makeSale(from: 60 * minute, minutes: 60, number: 0)
    let newKey = Identity(seed: [UInt8](repeating: 9, count: 32)).nodeID
    books.post(.greeted(provider.nodeID, .worker), to: 1)
    books.post(.traded(sale, Charge.lease(sale, agreed: 0).receipt), to: 1)
    books.settle()
    books.post(.handedOver(from: provider.nodeID, to: newKey), to: 1)
    books.heal()
    #expect(books.sides[1].core.leases.lease(sale.trade)?.state(now: books.now) == .scheduled)
    #expect(books.sides[1].core.wantedPeers.contains(newKey))
    #expect(books.journal(1).bookedMicros == 4 * dollar)

    books.post(.greeted(newKey, .worker), to: 1)
    books.heal()
    #expect(books.sides[1].core.abandonedRentals.map(\.record.renterEndStatement?.end.fault) == [.provider])
    #expect(books.journal(1).bookedMicros == 0)
    #expect(books.journal(1).agreed.net == 0)
  }

  @Test("no holder pays for hours that were resold twice and not delivered")
  mutating func nestedFailure() {
    let (_, outer) = resell(at: 2 * dollar, paying: 404 * dollar)
    let bought = shop.sell(to: buyer, from: 60 * minute, minutes: 120, offer: offer)
    let inner = shop.resell(bought, at: 2 * dollar, by: buyer)
    let innerOffer = OrderID(word0: 0, word1: 0, word2: 0, word3: 78)
    shop.post(.listed(innerOffer, for: inner))
    let last = shop.sell(to: lender, from: 120 * minute, minutes: 60, offer: innerOffer)
    shop.run(to: 150)
    shop.post(.lease(.worker(last.trade, .failed("drained"))))
    shop.run(to: 181)
    shop.skip(minute)
    #expect(shop.file(inner)?.posting(.hours, to: buyer.nodeID)?.micros == shop.owed(by: lender))
    #expect(shop.status(inner)?.excusedGPUSeconds != 0)
    #expect(shop.status(outer)?.excusedGPUSeconds == shop.status(inner)?.excusedGPUSeconds)
  }

  @Test("hours that a buyer has kept on sale do not return to their holder after they have passed")
  mutating func nestedCompletion() {
    let (_, outer) = resell(at: 2 * dollar, paying: 404 * dollar)
    let bought = shop.sell(to: buyer, from: 60 * minute, minutes: 120, offer: offer)
    shop.receive(10 * dollar, from: buyer)
    let inner = shop.resell(bought, at: 2 * dollar, by: buyer)
    shop.run(to: 70)
    shop.leave(bought, as: buyer)
    shop.run(to: 181)
    shop.skip(minute)
    #expect(shop.status(inner)?.outcome == .completed)
    let keptOnSale = bought.hours.part(from: start + 120 * minute)
    #expect(shop.status(outer)?.withheld.contains(keptOnSale) == true)
  }

  @Test("sold hours are credited if the worker never returns")
  mutating func workerGone() {
    let (sale, claim) = resell(at: 2 * dollar, paying: 404 * dollar)
    shop.sell(to: buyer, from: 60 * minute, minutes: 6000, offer: offer)
    shop.run(to: 90)
    shop.isWorkerAway = true
    shop.restart()
    shop.post(.outages([sale.trade: sale.hours]))
    shop.skip(sale.terms.end - shop.now)
    #expect(shop.status(claim)?.excusedGPUSeconds == 0, "the worker can still report that the lease ran")
    for _ in 0..<10 { shop.skip(day) }
    #expect(shop.file(claim)?.posting(.hours, to: renter.nodeID)?.micros == shop.owed(by: buyer))
  }

  @Test("the same hours are resold at most sixteen times")
  mutating func depth() {
    var listed: OrderID?
    for count in Int64(0)...16 {
      let key = Identity(seed: [UInt8](repeating: UInt8(20 + count), count: 32))
      shop.receive(100 * dollar, from: key)
      let sale = shop.sell(to: key, from: count * 60 * minute, minutes: (18 - count) * 60, offer: listed)
      let claim = shop.resell(sale, at: 2 * dollar, by: key)
      #expect(shop.status(claim)?.note == (count < 16 ? "" : "these hours have already been resold 16 times"))
      let next = OrderID(word0: 0, word1: 0, word2: 1, word3: UInt64(count))
      shop.post(.listed(next, for: claim))
      listed = next
    }
  }
}
