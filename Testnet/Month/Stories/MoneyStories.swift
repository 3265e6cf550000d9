import Market
import NodeAPI

/// An investor who has never traded gets a share of the garage's earnings, and the month's statement.
struct ShareStory: Story {
  let days: [Int] = [1, Rehearsal.lastDay]
  private var claim: String = ""

  mutating func play(day: Int, in town: Town) async throws {
    let investor = town.investor
    guard day != days.first else {
      claim = try await town.garage.ask(ClaimDocument.self, "share 30% of all with \(investor.id) for 12 months").id
      try await retrying {
        try await investor.type("holdings \(town.garage.id)")
        try await investor.type("claim \(claim) accept")
      }
      return
    }
    try await retrying { [claim] in
      let held = try await investor.ask(ClaimDocument.self, "claim \(claim)")
      let granted = try await town.garage.ask(ClaimDocument.self, "claim \(claim)")
      try require(held.warnings.isEmpty, "the investor is warned: \(held.warnings)")
      try require(held.statements?.isEmpty == false, "the investor has no statement")
      try require(
        held.proceedsMicros > 0 && held.proceedsMicros == granted.proceedsMicros,
        "the investor has \(held.proceedsMicros) of \(granted.proceedsMicros) micro-units")
    }
  }
}

/// After the month, both sides' bills agree, each customer gets its invoice, and paying clears the accounts.
struct BillingStory: Story {
  let days: [Int] = [32]

  func play(day: Int, in town: Town) async throws {
    try await town.gamer.switchOn()
    try await town.gamer.waitUntilOnline()
    for provider in [town.garage, town.gamer] {
      let accounts = try await provider.ask([AccountDocument].self, "accounts")
      for renter in [town.office, town.laptop] {
        let renterID = try await renter.id
        let hasBought = accounts.contains { $0.node == renterID && $0.agreed.soldMicros > 0 }
        try require(hasBought || provider === town.gamer, "the garage has billed nothing to the \(renter.name)")
        if hasBought { try await settle(renter, with: provider, for: Month(of: town.clock.start)) }
      }
    }
  }

  private func settle(_ renter: Computer, with provider: Computer, for month: Month) async throws {
    try await renter.waitUntilOnline()
    let owedMicros = try await renter.agreedDebt(to: provider)
    try await provider.type("invoices issue \(renter.id) \(month)")
    guard let invoice = try await provider.ask([SalesInvoiceDocument].self, "invoices \(renter.id)").first else {
      throw MonthError("the \(provider.name) lists no invoice")
    }
    let issued = try await provider.type("invoices xml \(invoice.id)")
    let received = try await retrying { try await renter.type("invoices xml \(invoice.id)") }
    try require(received == issued, "the \(renter.name) has another invoice than the \(provider.name) has issued")
    try await renter.pay(owedMicros, to: provider)
    let remainder = try await renter.agreedDebt(to: provider)
    try require(remainder == 0, "the \(renter.name) has paid, and still owes \(remainder) micro-units")
  }

}

extension Computer {
  /// What it owes a provider, once both show the same.
  func agreedDebt(to provider: Computer) async throws -> Int64 {
    try await retrying {
      let bought = try await history(with: provider).account
      let sold = try await provider.history(with: self).account
      let isAgreed = sold.agreed.netMicros == -bought.agreed.netMicros && sold.claimed.soldMicros == 0
      try require(isAgreed, "the bills differ. The \(provider.name) has \(sold), and the \(name) \(bought)")
      return sold.agreed.netMicros
    }
  }

  /// Records a payment in cash, which the other side confirms.
  func pay(_ micros: Int64, to payee: Computer) async throws {
    let details = try await "\(payee.id) \(Decimal.format(micros: micros)) by other"
    let bill = try await ask(BillDocument.self, "pay \(details)")
    let payment = try await ask(AccountLineDocument.self, "paid \(details) reference \(bill.payment.reference ?? "")")
    try await retrying { try await payee.type("confirm \(payment.id)") }
  }

  fileprivate func history(with other: Computer) async throws -> AccountHistoryDocument {
    try await ask(AccountHistoryDocument.self, "accounts \(other.id)")
  }
}
