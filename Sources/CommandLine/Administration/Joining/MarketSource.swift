import Commands
import Foundation
import Gossip
import Market
import NodeFiles
import NodeServer

/// What names a market on the command line.
enum MarketSource {
  case invitation(Invitation)
  case file(Genesis)

  init(_ text: String) throws {
    do throws(JoinError) {
      self = .invitation(try Invitation(text))
    } catch {
      guard text.hasSuffix(".json") || access(text, F_OK) == 0 else { throw error }
      self = .file(try NodeCreation.genesis(inFile: text))
    }
  }

  /// The network file, and the address that an invitation adds to it.
  func fetch() async throws -> (genesis: Genesis, address: PeerAddress?) {
    switch self {
    case .file(let genesis): (genesis, nil)
    case .invitation(let invitation): (try await InvitationClient(invitation).fetchNetwork(), invitation.address)
    }
  }
}
