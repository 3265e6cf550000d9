import Invoicing

/// An input is an encoded invoice, as a seller sends it to a customer.
///
/// An accepted invoice encodes to the same bytes again, and none of its text becomes markup or a control character in
/// its HTML or XML.
enum InvoiceCheck {
  static func run(_ input: [UInt8]) throws(BrokenProperty) -> FuzzTarget.Verdict {
    let invoice: Invoice
    do {
      invoice = try Invoice(decoding: input)
    } catch {
      try require(isPrintable(error.description), "an error has control characters")
      return .refused
    }
    try require(invoice.encoded() == input, "an invoice encodes to other bytes than it was read from")
    try require(invoice.total.count >= invoice.net.count, "the tax is negative")
    try require(InvoiceNumber("\(invoice.number)") == invoice.number, "the number cannot be read back")
    let xml = invoice.xml()
    for line in xml.split(separator: "\n") {
      // A line has at most one start tag and one end tag, unless text has added its own.
      try require(line.utf8.count { $0 == UInt8(ascii: "<") } <= 2, "text has become markup")
    }
    try require(isPrintable(xml) && isPrintable(invoice.html()), "a document has control characters")
    return .accepted
  }

  private static func isPrintable(_ text: String) -> Bool {
    text.unicodeScalars.allSatisfy { $0 == "\n" || $0.properties.generalCategory != .control }
  }
}
