import CommandSupport
import WalletConnect

/// Reads a Lightning wallet's connection string. It is never an argument, which other users and the shell's history
/// would see.
package enum ConnectionPrompt {
  /// Asks on the terminal without echo, or reads a line of standard input.
  package static func read() throws -> String {
    let text: String
    if Terminal.isInteractive {
      let typed = try? PassphrasePrompt.read("Paste your wallet's Nostr Wallet Connect string (it is not shown): ")
      guard let typed else { throw CommandFailure("no connection string was given") }
      text = String(decoding: typed, as: UTF8.self)
    } else {
      // Editors on Windows begin a file with a byte order mark.
      text = String((readLine() ?? "").trimmingPrefix("\u{FEFF}"))
    }
    do { _ = try WalletConnection(text) } catch { throw CommandFailure("\(error)") }
    return text
  }
}
