import Accounts

extension Payment {
  /// ``text``, with every bank transfer called `bank`. Statements keep the kind on the wire, which can be `other`,
  /// because released programs write their text again to verify them.
  var textWithBankWording: String {
    var shown = self
    if method?.kind == .other, method?.isBankTransfer == true { shown.method?.kind = .bank }
    return shown.text
  }
}
