import ArgumentParser
import CommandSupport
import Foundation
import Market

/// The formats in which `network create` can make a market.
enum NewMarketFormat: String, CaseIterable, ExpressibleByArgument {
  case second = "2"
  case third = "3"

  /// The owner has not answered the question.
  struct Unanswered: Error, CustomStringConvertible {
    let description = "no format was chosen. Answer y or n, or pass --format 3 or --format 2"
  }

  /// What a script is told that names no format. It keeps getting the one that it always got.
  static let defaultNote =
    "note: this market has network format 2, which can never gain new rules. For one that can, create the market with "
    + "--format 3."

  var genesisFormat: GenesisFormat {
    switch self {
    case .second: .v2
    case .third: .v3
    }
  }

  static func ask() async throws(Unanswered) -> NewMarketFormat {
    let question = """
      Network format 3 lets later versions add rules to a running market, and uses far less traffic. Older versions of \
      p2pnode can join only format 2. The choice is permanent. Use format 3? [Y/n]
      """
    switch await TerminalQuestion.line(question)?.trimmingCharacters(in: .whitespacesAndNewlines).lowercased() {
    case "", "y", "yes", third.rawValue: return .third
    case "n", "no", second.rawValue: return .second
    default: throw Unanswered()
    }
  }
}
