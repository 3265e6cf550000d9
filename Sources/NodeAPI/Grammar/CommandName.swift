/// The words that begin a command line.
public enum CommandName: String, CaseIterable, Sendable {
  case offer, bid, amend, cancel, quote, book, depth, index, candles, orders, trades, receipts, leases, lease, extend,
    end
  case standing, shed
  case accounts, pay, paid, confirm, decline, correct, earnings
  case why, record, verify, proofs, peers, status, classes, devices, watch, help
  case stop, quit

  /// The command named `word`, in upper or lower case; `exit` means `quit`.
  public init?(word: String) {
    let word = word.lowercased()
    guard let name = CommandName(rawValue: word) ?? Self.allCases.first(where: { $0.aliases.contains(word) }) else {
      return nil
    }
    self = name
  }

  /// Other words for the command.
  public var aliases: [String] {
    switch self {
    case .offer: ["sell"]
    case .bid: ["buy"]
    case .quit: ["exit"]
    default: []
    }
  }

  /// The form of the command's line.
  public var usage: String {
    switch self {
    case .offer:
      "offer GPUS CLASS | from-hardware [GPUS] [CLASS] at PRICE for DURATION | until TIME [from TIME] […]"
    case .bid: "bid GPUS CLASS[,CLASS] at PRICE for DURATION [within DURATION | by TIME] [from TIME] […]"
    case .amend: "amend ORDER [gpus COUNT] [at PRICE] [for DURATION] [from TIME] [expires in SPAN] […]"
    case .quote: "quote GPUS CLASS[,CLASS] [at PRICE] for DURATION [within DURATION | by TIME] [from TIME] […]"
    case .depth: "depth CLASS [for SPAN] [gpus COUNT]"
    case .cancel: "cancel ORDER"
    case .book: "book [CLASS [top COUNT]]"
    case .orders: "orders [all]"
    case .trades: "trades [all]"
    case .receipts: "receipts [all]"
    case .leases: "leases [all]"
    case .lease: "lease LEASE [template NAME] [image NAME] [command TEXT] … | log | load | check | sign | report TEXT"
    case .extend: "extend LEASE by DURATION [at PRICE]"
    case .end: "end LEASE [NOTE]"
    case .accounts: "accounts [NODE]"
    case .pay: "pay NODE [AMOUNT] [by WAY] […]"
    case .paid: "paid NODE AMOUNT reference TEXT [by WAY] […]"
    case .confirm: "confirm PAYMENT"
    case .decline: "decline PAYMENT"
    case .correct: "correct NODE AMOUNT [NOTE]"
    case .earnings: "earnings"
    case .standing: "standing [GPUS at PRICE […] | why | remove NUMBER | …] [--dry-run]"
    case .shed: "shed [now [NOTE] | for DURATION [NOTE] | off]"
    case .why: "why ORDER"
    case .record: "record [NODE]"
    case .verify: "verify FILE"
    case .candles: "candles CLASS [for SPAN] [every SPAN]"
    case .watch: "watch COMMAND …"
    case .index, .proofs, .peers, .status, .classes, .devices, .stop, .quit: rawValue
    case .help: "help [COMMAND]"
    }
  }

  /// What the command does, in one line.
  public var summary: String {
    switch self {
    case .offer: "Sell GPU time: GPUs of one class during a delivery window."
    case .bid: "Buy GPU time: some GPUs for a contiguous duration inside a window."
    case .amend: "Change an own open order; what is not stated stays."
    case .quote: "Price a bid without placing it: cost, providers, start, and what waiting would save."
    case .depth: "Show what a class's orders add up to, by delivery hour."
    case .index: "Show the spot index of each class: what a GPU-hour of it traded at in the last day."
    case .candles: "Show what a class traded at, interval by interval."
    case .cancel: "Take an own open order out of the market."
    case .book: "Show the market at a glance, or the orders of one class."
    case .orders: "List your orders; with all, every open order in the book."
    case .trades: "List your trades; with all, every trade known."
    case .receipts: "List the receipts of your trades; with all, every receipt known."
    case .leases: "List what you rent and let; with all, also what is over."
    case .lease: "Show a lease and how to use it, change what it runs, or show its log."
    case .extend: "Buy the hours after a lease; its machine and files go on."
    case .end: "End a lease before its window is over."
    case .accounts: "Show what is owed and paid, or the history with one node."
    case .pay: "Show how to pay a node, as a link and a QR code."
    case .paid: "Note a payment that you have made."
    case .confirm: "Sign that a payment has come, which makes it final."
    case .decline: "Sign that a payment has not come."
    case .correct: "Change an account in the other node's favour."
    case .earnings: "Show what your GPUs have earned, by month, class and machine."
    case .standing: "Keep your free hours on sale, and show the week of each GPU."
    case .shed: "Save power: withdraw unsold hours and end idle work."
    case .why: "Explain why an open order has not traded."
    case .record: "Show a node's public record: how it has dealt with its trades; your own without NODE."
    case .verify: "Check the receipts, proofs of fraud or invoice in a file; no node is needed."
    case .proofs: "List the authors that are proven to be frauds."
    case .peers: "List the connected peers and whether their books agree."
    case .status: "Show the node's state and the digest of its book."
    case .classes: "List the GPU classes of the network."
    case .devices: "List the GPUs of this machine and the classes that they are of."
    case .watch: "Show a command's answer on the whole screen, and keep it up to date until q is pressed."
    case .help: "List the commands, or explain one."
    case .stop: "Stop the node."
    case .quit: "Leave the console; the node goes on."
    }
  }

  /// The commands that change nothing, so that `watch` can repeat them.
  public static let watchable: [CommandName] = [
    .book, .depth, .index, .candles, .orders, .trades, .leases, .accounts, .why, .record, .proofs, .peers, .status,
    .standing,
  ]
}
