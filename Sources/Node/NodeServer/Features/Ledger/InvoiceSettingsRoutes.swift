import Invoicing
import NodeAPI

/// Reads and changes the business details in `config.yaml`.
struct InvoiceSettingsRoutes: Sendable {
  private typealias Keys = InvoiceSettings.Keys

  let ledger: LedgerRuntime

  private var source: ConfigurationSource { ledger.configuration }

  private static var fields: [ConfigurationKey: WritableKeyPath<InvoiceSettingsDocument, String?>] {
    [
      Keys.name: \.name, Keys.address: \.address, Keys.country: \.country, Keys.taxID: \.taxId,
      Keys.taxPercent: \.taxPercent, Keys.taxExemption: \.taxExemption,
    ]
  }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.invoiceSettings) { _ in try document() }
    routes.add(API.setInvoiceSettings) { request in
      let wanted: InvoiceSettingsDocument = try await request.body()
      try await source.edits.run { try await change(to: wanted) }
      return try document()
    }
  }

  private func readLayers() throws(Problem) -> ConfigurationLayers {
    do { return try source.layers() } catch { throw .notNow("config.yaml has an error", error.brief) }
  }

  private func document() throws(Problem) -> InvoiceSettingsDocument {
    let layers = try readLayers()
    var document = InvoiceSettingsDocument()
    for (key, field) in Self.fields { document[keyPath: field] = layers[key]?.texts.first }
    document.exchangeRates = layers[Keys.exchangeRates]?.texts
    return document
  }

  private func change(to wanted: InvoiceSettingsDocument) async throws {
    let failure = "The invoice details were not changed"
    var texts: [String: [String]] = [:]
    for (key, field) in Self.fields { texts[key.name] = wanted[keyPath: field].map { $0.isEmpty ? [] : [$0] } }
    texts[Keys.exchangeRates.name] = wanted.exchangeRates
    for entry in try readLayers().entries where entry.layer == .environment {
      guard let new = texts[entry.key.name], new != entry.texts else { continue }
      throw Problem.notNow(failure, "\(entry.key.variable) overrides config.yaml. Unset it and restart the node.")
    }
    await ledger.apply(try source.save(texts, failure: failure))
  }
}
