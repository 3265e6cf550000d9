// swift-tools-version: 6.2
import PackageDescription

/// Continuous integration sets the variable; a newer compiler's new warning must not keep anybody from building.
let strictness: [SwiftSetting] =
  Context.environment["P2PNODE_WARNINGS_AS_ERRORS"] == nil ? [] : [.treatAllWarnings(as: .error)]

/// The commit, as scripts/package gives it: a manifest is cached, so it cannot look for it itself.
let commit: [CSetting] =
  Context.environment["P2PNODE_COMMIT"].map { [.define("P2PNODE_COMMIT", to: "\"\($0)\"")] } ?? []

/// Links a library whose shared version has different names on the systems that a release supports. Not every system has the
/// archive, so only a release asks for it.
func unportable(_ library: String) -> LinkerSetting { .linkedLibrary(commit.isEmpty ? library : ":lib\(library).a") }

/// Places targets in a folder of `Sources`.
func group(_ folder: String, _ targets: [Target]) -> [Target] {
  for target in targets { target.path = "Sources/\(folder)/\(target.name)" }
  return targets
}

/// Places the tests of a group in the folder of `Tests` that has its name.
func testGroup(_ folder: String, _ targets: [Target]) -> [Target] {
  for target in targets { target.path = "Tests/\(folder)/\(target.name)" }
  return targets
}

// A dependency is the name of a module. `make test` checks that each target lists what it imports.

/// The program, and the three modules that the exchange is built on.
let topLevel: [Target] = [
  // Named NodeCrypto because a module named Crypto would clash with swift-crypto's.
  .target(
    name: "NodeCrypto", dependencies: ["CFiles", "CSodium"], path: "Sources/Crypto",
    exclude: ["README.md"]),
  .target(name: "OrderBook", dependencies: ["CMemory", "Market", "NodeCrypto"], exclude: ["README.md"]),
  .target(name: "Gossip", dependencies: ["DequeModule", "Market", "NodeCrypto", "Wire"], exclude: ["README.md"]),
  .executableTarget(
    name: "P2PNode",
    dependencies: [
      "Administration", "ArgumentParser", "CLibedit", "CommandSupport", "Commands", "Files", "Logging", "NodeAPI",
      "NodeClient", "NodeConsole", "NodeCrypto", "NodeFiles", "NodeServer", "Programs", "Renting", "SystemPackage",
    ], exclude: ["README.md"]),
]

/// C libraries and the operating system.
let systemLibraries = group(
  "System",
  [
    .systemLibrary(
      name: "CSodium", pkgConfig: "libsodium", providers: [.apt(["libsodium-dev"])]),
    .systemLibrary(
      name: "CLibedit", pkgConfig: "libedit", providers: [.apt(["libedit-dev"])]),
    .systemLibrary(name: "CQREncode", pkgConfig: "libqrencode", providers: [.apt(["libqrencode-dev"])]),
    .systemLibrary(name: "CSecp256k1"),
    .systemLibrary(name: "CFiles"),
    .systemLibrary(name: "CLinux"),
    .systemLibrary(name: "CMalloc"),
    .systemLibrary(name: "CMemory"),
    .systemLibrary(name: "CNVML"),
    .systemLibrary(name: "COpenCL"),
    .target(name: "CVersion", cSettings: commit),
    .target(name: "CHTTP"),
    .target(name: "CAES", linkerSettings: [unportable("crypto")]),
    .target(name: "CPortMapping", linkerSettings: [unportable("miniupnpc"), unportable("natpmp")]),
    .target(name: "Files", dependencies: ["Market", "SystemPackage"]),
    .target(name: "Programs", dependencies: ["CLinux", "SystemPackage"]),
    .target(name: "YAMLErrors", dependencies: ["Yams"]),
  ])

/// Messages, and the connections that carry them.
let networking = group(
  "Networking",
  [
    .target(name: "Wire", dependencies: ["SwiftProtobuf"]),
    .target(
      name: "Transport", dependencies: ["Logging", "NIOCore", "NIOPosix", "NodeCrypto", "SystemPackage", "Wire"]),
    .target(name: "Relaying", dependencies: ["Gossip", "Market", "NodeCrypto", "Records", "Settlement", "Wire"]),
  ])

/// Orders, trades and prices.
let trading = group(
  "Trading",
  [
    .target(name: "Market", dependencies: ["NodeCrypto"]),
    .target(name: "MarketData", dependencies: ["Market", "NodeCrypto"]),
    .target(name: "Settlement", dependencies: ["Market", "MarketData", "NodeCrypto", "Wire"]),
    .target(name: "Records", dependencies: ["HeapModule", "Market", "NodeCrypto", "Settlement", "Wire"]),
    .target(name: "ProviderTerms", dependencies: ["Market", "NodeCrypto", "Records", "Settlement", "Wire"]),
    .target(
      name: "Profiles",
      dependencies: ["Gossip", "Market", "NodeCrypto", "ProviderTerms", "Records", "Settlement", "Wire"]),
    .target(
      name: "NodeCore",
      dependencies: [
        "DequeModule", "Gossip", "HeapModule", "Market", "MarketData", "NodeCrypto", "OrderBook", "Profiles",
        "Settlement", "Wire",
      ]),
    .target(
      name: "Standing",
      dependencies: ["Market", "MarketData", "NodeAPI", "NodeCore", "NodeCrypto", "OrderBook", "WorkerProtocol"]),
    .target(
      name: "Supplying",
      dependencies: [
        "Accounts", "Claims", "Leases", "Market", "NodeCore", "NodeCrypto", "Profiles", "ProviderTerms", "Standing",
      ]),
    .target(name: "PriceFiles", dependencies: ["Market", "NodeAPI", "Standing"]),
  ])

/// Accounts, invoices and payments.
let money = group(
  "Money",
  [
    .target(
      name: "WalletKeys", dependencies: ["CAES", "CSecp256k1", "CSodium", "NodeCrypto"],
      linkerSettings: [unportable("secp256k1")]),
    .target(name: "Invoicing", dependencies: ["Market", "NodeCrypto", "Records", "Settlement", "Wire"]),
    .target(name: "EVM", dependencies: ["NodeCrypto", "ProviderTerms", "WalletKeys"]),
    .target(
      name: "Channels",
      dependencies: ["EVM", "Market", "NodeCrypto", "ProviderTerms", "Records", "Settlement", "WalletKeys", "Wire"]),
    .target(name: "Lightning", dependencies: ["Market", "NodeCrypto", "Records", "Wire"]),
    .target(
      name: "Payments",
      dependencies: ["Leases", "Market", "NodeCrypto", "Profiles", "ProviderTerms", "Records", "Settlement", "Wire"]),
    .target(
      name: "Claims",
      dependencies: [
        "Leases", "Market", "MarketData", "NodeCore", "NodeCrypto", "Payments", "Records", "Settlement", "Wire",
      ]),
    .target(
      name: "Deposits",
      dependencies: ["Channels", "Market", "NodeCrypto", "ProviderTerms", "Records", "Settlement"]),
    .target(
      name: "LightningPayments", dependencies: ["Leases", "Lightning", "Market", "NodeCrypto", "Payments"]),
    .target(
      name: "Accounts",
      dependencies: [
        "Channels", "Claims", "Deposits", "Gossip", "Invoicing", "Leases", "Lightning", "LightningPayments", "Market",
        "NodeCore", "NodeCrypto", "Payments", "Profiles", "ProviderTerms", "Records", "Settlement", "Wire",
      ]),
    .target(name: "ChainClient", dependencies: ["CHTTP", "Channels", "EVM", "Market", "NodeCrypto", "ProviderTerms"]),
    .target(name: "WalletConnect", dependencies: ["Lightning", "Market", "NodeCrypto", "Records", "WalletKeys"]),
    .target(
      name: "LightningClient",
      dependencies: [
        "CHTTP", "Lightning", "Market", "NIOCore", "NIOHTTP1", "NIOPosix", "NIOWebSocket", "NodeCrypto",
        "SystemPackage", "WalletConnect", "WalletKeys",
      ]),
  ])

/// Leases, and the worker that runs them.
let machines = group(
  "Machines",
  [
    .target(
      name: "Leases",
      dependencies: ["Market", "NodeCrypto", "ProviderTerms", "Records", "Settlement", "Wire", "WorkerProtocol"]),
    .target(name: "GPUChecks", dependencies: ["Market"]),
    .target(name: "WorkerProtocol", dependencies: ["Market"]),
    .target(name: "WorkerCore", dependencies: ["Market", "WorkerProtocol"]),
    .target(name: "Purchasing", dependencies: ["Market", "NodeAPI", "NodeCrypto", "Settlement", "WorkerProtocol"]),
    .target(name: "Running", dependencies: ["Market"]),
    .target(
      name: "Jobs", dependencies: ["Market", "NodeAPI", "NodeCrypto", "Purchasing", "Running", "WorkerProtocol"]),
    .target(name: "Serving", dependencies: ["Jobs", "Market", "NodeAPI", "NodeCrypto", "Purchasing", "Running"]),
    .target(
      name: "TaskFiles",
      dependencies: ["Jobs", "Market", "NodeAPI", "Serving", "WorkerProtocol", "YAMLErrors", "Yams"],
      resources: ["comfyui", "cuda", "jupyter", "llamafactory", "ollama", "pytorch", "vllm"].map {
        .embedInCode("Templates/\($0).yaml")
      }),
    .target(name: "Keeping", dependencies: ["Market", "NodeAPI", "NodeCrypto", "Running", "WorkerProtocol"]),
    .target(
      name: "ServiceProxy",
      dependencies: ["CLinux", "Market", "NIOCore", "NIOHTTP1", "NIOPosix", "NodeAPI", "Serving", "SystemPackage"]),
    .target(name: "Workspaces", dependencies: ["Files", "Keeping", "Market", "Programs", "SystemPackage"]),
    .target(name: "Hardware", dependencies: ["CNVML", "COpenCL", "Programs"]),
    .target(
      name: "Worker",
      dependencies: [
        "CHTTP", "CLinux", "Files", "GPUChecks", "Hardware", "Market", "NIOCore", "NIOHTTP1", "NIOPosix",
        "NIOWebSocket", "Programs", "SystemPackage", "WorkerCore", "WorkerProtocol", "Yams",
      ]),
  ])

/// The running node, its API and its clients.
let node = group(
  "Node",
  [
    .target(
      name: "Store",
      dependencies: ["Files", "GRDB", "GRDBSQLite", "Market", "MarketData", "NodeCrypto", "SystemPackage"]),
    .target(name: "NodeAPI", dependencies: ["Market", "NodeCrypto", "Settlement", "WorkerProtocol"]),
    .target(
      name: "Coordination",
      dependencies: [
        "Accounts", "Channels", "Claims", "EVM", "Gossip", "Leases", "Lightning", "LightningPayments", "Market",
        "NodeAPI", "NodeCore", "NodeCrypto", "OrderBook", "Payments", "Profiles", "ProviderTerms", "Purchasing",
        "Settlement", "WorkerProtocol",
      ]),
    .target(
      name: "NodeClient",
      dependencies: ["NIOCore", "NIOHTTP1", "NIOPosix", "NodeAPI", "SystemPackage", "WorkerProtocol"]),
    .target(name: "NodeConsole", dependencies: ["Market", "NodeAPI", "NodeClient", "NodeCrypto", "WorkerProtocol"]),
    .target(
      name: "NodeFiles",
      dependencies: [
        "CVersion", "Files", "Gossip", "Jobs", "Keeping", "Market", "NodeAPI", "NodeCrypto", "Programs", "Running",
        "Serving", "Store", "SystemPackage", "WorkerProtocol", "Workspaces",
      ]),
    .target(
      name: "Proofs",
      dependencies: [
        "Accounts", "Channels", "Claims", "Coordination", "Deposits", "Gossip", "Invoicing", "Leases",
        "LightningPayments", "Market", "NodeAPI", "NodeCore", "NodeCrypto", "Payments", "Profiles", "ProviderTerms",
        "Records", "Settlement",
      ]),
    // Named NodeMetrics because a module named Metrics would clash with swift-metrics's.
    .target(name: "NodeMetrics", dependencies: ["CoreMetrics"]),
    // The page is served as it stands: no build step, no dependency.
    .target(name: "Dashboard", dependencies: ["NodeCrypto"], resources: [.copy("Site")]),
    .target(
      name: "NodeServer",
      dependencies: [
        "Accounts", "CPortMapping", "CQREncode", "ChainClient", "Channels", "Claims", "Configuration", "Coordination",
        "Dashboard", "Deposits", "EVM", "Files", "GPUChecks", "Gossip", "HTTPTypes", "Hummingbird", "HummingbirdCore",
        "Invoicing", "Jobs", "Keeping", "Leases", "Lightning", "LightningClient", "LightningPayments", "Logging",
        "Market", "MarketData", "Metrics", "NIOCore", "NIOHTTP1", "NIOHTTPTypes", "NIOPosix", "NIOWebSocket", "NodeAPI",
        "NodeCore", "NodeCrypto", "NodeFiles", "NodeMetrics", "OrderBook", "Payments", "PriceFiles", "Profiles",
        "Programs", "Proofs", "ProviderTerms", "Purchasing", "Records", "Relaying", "ServiceLifecycle", "Settlement",
        "Standing", "Store", "Supplying", "SystemPackage", "TaskFiles", "Transport", "UnixSignals", "WalletConnect",
        "WalletKeys", "Wire", "WorkerProtocol", "YAMLErrors", "Yams",
      ]),
  ])

/// The subcommands of `p2pnode`. Only `Administration` has to wait until `NodeServer` is compiled.
let commandLine = group(
  "CommandLine",
  [
    .target(
      name: "CommandSupport",
      dependencies: [
        "ArgumentParser", "Files", "Market", "NodeAPI", "NodeClient", "NodeConsole", "NodeCrypto", "NodeFiles",
        "Programs", "Running", "SystemPackage",
      ]),
    .target(
      name: "Renting",
      dependencies: [
        "ArgumentParser", "CommandSupport", "Files", "Jobs", "Keeping", "Market", "NodeAPI", "NodeClient",
        "NodeConsole", "NodeCrypto", "NodeFiles", "Programs", "Purchasing", "Running", "ServiceProxy", "Serving",
        "SystemPackage", "TaskFiles", "WorkerProtocol", "Workspaces",
      ]),
    .target(
      name: "Commands",
      dependencies: [
        "ArgumentParser", "CommandSupport", "Files", "Gossip", "Hardware", "Market", "NodeAPI", "NodeClient",
        "NodeConsole", "NodeCrypto", "NodeFiles", "Programs", "Proofs", "Purchasing", "Renting", "Settlement",
        "SystemPackage", "TaskFiles", "WalletConnect", "Worker", "WorkerProtocol",
      ]),
    .target(
      name: "Administration",
      dependencies: [
        "ArgumentParser", "CommandSupport", "Commands", "Files", "Gossip", "Jobs", "Market", "NodeAPI", "NodeClient",
        "NodeConsole", "NodeCrypto", "NodeFiles", "NodeServer", "Programs", "Renting", "Standing", "Store",
        "SystemPackage", "Worker", "WorkerProtocol", "Workspaces",
      ]),
  ])

/// Whole markets in one process.
let simulation = group(
  "Simulation",
  [
    .target(
      name: "Simulator",
      dependencies: [
        "DequeModule", "Gossip", "Market", "MarketData", "NodeCore", "NodeCrypto", "OrderBook", "Profiles",
        "Settlement", "Wire",
      ]),
    .target(
      name: "LedgerSimulator",
      dependencies: [
        "Accounts", "Channels", "Claims", "Coordination", "EVM", "Gossip", "Invoicing", "Jobs", "Keeping", "Leases",
        "Lightning", "LightningPayments", "Market", "MarketData", "NodeAPI", "NodeCore", "NodeCrypto", "OrderBook",
        "Payments", "Profiles", "ProviderTerms", "Purchasing", "Records", "Relaying", "Running", "Serving",
        "Settlement", "Simulator", "Standing", "Supplying", "WalletKeys", "Wire", "WorkerCore", "WorkerProtocol",
      ]),
    .executableTarget(
      name: "Simulate", dependencies: ["ArgumentParser", "Gossip", "LedgerSimulator", "Market", "Simulator"]),
  ])

/// Programs that start real nodes.
let tools: [Target] = [
  .target(name: "MarketFiles", dependencies: ["Market"], path: "Testnet/MarketFiles"),
  .target(
    name: "NodeProcesses",
    dependencies: ["ChainClient", "NodeAPI", "Programs", "Subprocess", "Worker", "WorkerProtocol"],
    path: "Testnet/Processes"),
  .executableTarget(
    name: "Testnet",
    dependencies: [
      "ArgumentParser", "Gossip", "Market", "MarketFiles", "NodeAPI", "NodeClient", "NodeConsole", "NodeCore",
      "NodeCrypto", "NodeFiles", "NodeProcesses", "PlayedMembers", "Programs", "Settlement", "Store", "WorkerProtocol",
    ],
    path: "Testnet/Launcher"),
  // Preloaded into the testnet's nodes, never linked.
  .target(name: "CPartition", path: "Testnet/Partition"),
  .target(
    name: "PlayedMembers",
    dependencies: [
      "Gossip", "Logging", "Market", "NIOCore", "NIOPosix", "NodeCore", "NodeCrypto", "Profiles", "Settlement",
      "Transport", "Wire",
    ], path: "Testnet/Members"),
  .executableTarget(
    name: "MonthRehearsal",
    dependencies: [
      "ArgumentParser", "Gossip", "Market", "NodeAPI", "NodeCrypto", "NodeProcesses", "PlayedMembers", "WorkerProtocol",
    ], path: "Testnet/Month"),
  // Preloaded into a node, never linked: it stands in front of the C library.
  .target(name: "CFaults", path: "Testnet/Faults"),
  .executableTarget(
    name: "Torture",
    dependencies: [
      "ArgumentParser", "GRDB", "Market", "NodeAPI", "NodeClient", "NodeCrypto", "NodeProcesses", "Store",
    ],
    path: "Testnet/Torture"),
  .executableTarget(
    name: "Benchmarks",
    dependencies: [
      "Accounts", "CMalloc", "CSodium", "GPUChecks", "GRDB", "Gossip", "Hardware", "HeapModule", "Jobs", "Leases",
      "Logging", "Market", "MarketFiles", "NIOCore", "NIOHTTP1", "NIOPosix", "NIOWebSocket", "NodeAPI", "NodeClient",
      "NodeCore", "NodeCrypto", "NodeProcesses", "OrderBook", "PlayedMembers", "PriceFiles", "Profiles", "Programs",
      "Purchasing", "Records", "Settlement", "Simulator", "Standing", "Store", "Transport", "Wire", "Worker",
      "WorkerProtocol", "Workspaces",
    ],
    path: "Benchmarks", exclude: ["Rival", "Serving/token_streams.py", "Year"]),
]

/// What tests share, and the tests of the top level and of whole programs.
let topLevelTests: [Target] = [
  // Loaded by a command of a test in the place of NVIDIA's library, never linked.
  .target(name: "CFakeNVML", path: "Tests/FakeNVML"),
  // Stands in front of the C library's allocator in the program that it is linked into.
  .target(name: "CCounters", path: "Tests/CCounters"),
  .executableTarget(
    name: "Regressions",
    dependencies: ["CCounters", "Gossip", "Market", "NodeCore", "NodeCrypto", "OrderBook", "Wire"],
    path: "Tests/Regressions", exclude: ["thresholds.json"]),
  .target(
    name: "SampleDocuments", dependencies: ["Market", "NodeAPI", "NodeCrypto", "TestIdentifiers"],
    path: "Tests/SampleDocuments"),
  .target(name: "TestFiles", path: "Tests/TestFiles"),
  .target(name: "TestLength", path: "Tests/TestLength"),
  .target(name: "TestIdentifiers", dependencies: ["NodeCrypto", "Wire"], path: "Tests/TestIdentifiers"),
  .testTarget(
    name: "P2PNodeTests",
    dependencies: [
      "ClientFixtures", "CommandSupport", "Commands", "Market", "NodeAPI", "NodeClient", "NodeConsole", "NodeCrypto",
      "P2PNode", "Renting", "SampleDocuments", "TestFiles", "TestIdentifiers",
    ]),
  .testTarget(name: "CryptoTests", dependencies: ["NodeCrypto", "TestFiles"]),
  // The plain reference that the order book is checked against, and a program that does it at length.
  .target(name: "BookChecking", dependencies: ["Market", "NodeCrypto", "OrderBook"], path: "Tests/BookChecking"),
  .executableTarget(name: "BookCheck", dependencies: ["BookChecking", "OrderBook"], path: "Tests/BookCheck"),
  .testTarget(
    name: "OrderBookTests", dependencies: ["BookChecking", "Market", "NodeCrypto", "OrderBook"],
    exclude: ["Fixtures"]),
  // One check for each parser of bytes that strangers write: run by a test on the kept inputs, and by libFuzzer.
  .target(
    name: "FuzzTargets",
    dependencies: [
      "Accounts", "Gossip", "Invoicing", "Leases", "Lightning", "Market", "NIOCore", "NodeAPI", "NodeConsole",
      "NodeCore", "NodeCrypto", "Profiles", "Records", "Relaying", "Settlement", "TaskFiles", "Transport",
      "WalletConnect", "Wire", "WorkerProtocol",
    ],
    path: "Tests/FuzzTargets"),
  .testTarget(
    name: "FuzzTests",
    dependencies: [
      "Accounts", "Channels", "Claims", "EVM", "FuzzTargets", "Gossip", "Invoicing", "Leases", "Lightning", "Market",
      "NodeAPI", "NodeCrypto", "Payments", "Profiles", "ProviderTerms", "Records", "Relaying", "Settlement",
      "TestFiles", "WalletKeys", "Wire",
    ]),
  .testTarget(
    name: "GossipTests", dependencies: ["Gossip", "Market", "NodeCrypto", "TestIdentifiers", "TestLength", "Wire"]),
  .testTarget(
    name: "TestnetTests",
    dependencies: [
      "ArgumentParser", "Market", "MarketFiles", "NodeAPI", "NodeClient", "NodeProcesses", "TestFiles", "Testnet",
      "WorkerProtocol",
    ]),
  .testTarget(
    name: "TortureTests",
    dependencies: ["ArgumentParser", "Market", "NodeAPI", "NodeCrypto", "NodeProcesses", "TestIdentifiers", "Torture"]),
  .testTarget(
    name: "BenchmarksTests",
    dependencies: ["Benchmarks", "Market", "MarketFiles", "NodeCrypto", "NodeProcesses", "TestFiles"]),
  .testTarget(
    name: "DocsTests",
    dependencies: [
      "Gossip", "Leases", "Market", "MarketData", "NodeAPI", "NodeConsole", "NodeCore", "NodeCrypto", "OrderBook",
      "Profiles", "ProviderTerms", "Records", "Settlement", "TestFiles", "Wire",
    ],
    exclude: ["vectors"]),
  .testTarget(name: "StyleTests", dependencies: ["TestFiles"]),
  .testTarget(
    name: "ProcessTests",
    dependencies: [
      "Accounts", "Files", "Gossip", "Jobs", "Leases", "Logging", "Market", "NIOCore", "NIOPosix", "NodeAPI",
      "NodeClient", "NodeCore", "NodeCrypto", "NodeFiles", "NodeProcesses", "NodeServer", "Payments", "PlayedMembers",
      "Profiles", "Programs", "Proofs", "Records", "Relaying", "Settlement", "Store", "TestFiles", "TestLength",
      "Transport", "Wire", "Worker", "WorkerProtocol",
    ],
    exclude: ["API", "Client", "Tools"]),
]

let tradingTests = testGroup(
  "Trading",
  [
    .testTarget(name: "PriceFilesTests", dependencies: ["Market", "NodeAPI", "PriceFiles", "Standing", "TestFiles"]),
    .testTarget(name: "MarketTests", dependencies: ["Market", "NodeCrypto", "TestFiles"]),
    .testTarget(name: "MarketDataTests", dependencies: ["Market", "MarketData", "NodeCrypto"]),
    .testTarget(name: "SettlementTests", dependencies: ["Market", "NodeCrypto", "Settlement", "Wire"]),
    .testTarget(
      name: "NodeCoreTests",
      dependencies: [
        "Accounts", "Claims", "Coordination", "Gossip", "Leases", "Market", "NodeAPI", "NodeCore", "NodeCrypto",
        "OrderBook", "Profiles", "ProviderTerms", "Records", "Settlement", "Simulator", "Standing", "Supplying",
        "TestLength", "Wire",
      ]),
    .testTarget(
      name: "StandingTests",
      dependencies: [
        "Market", "MarketData", "MarketFiles", "NodeAPI", "NodeCrypto", "Standing", "TestFiles", "WorkerProtocol",
      ]),
  ])

let networkingTests = testGroup(
  "Networking",
  [
    .testTarget(
      name: "RelayingTests",
      dependencies: [
        "Gossip", "Market", "NodeCrypto", "Relaying", "Settlement", "TestIdentifiers", "TestLength", "Wire",
      ]),
    .testTarget(
      name: "TransportTests",
      dependencies: ["Logging", "NIOCore", "NIOEmbedded", "NIOPosix", "NodeCrypto", "Transport", "Wire"]),
  ])

let moneyTests = testGroup(
  "Money",
  [
    .testTarget(
      name: "AccountsTests",
      dependencies: [
        "Accounts", "Channels", "Claims", "EVM", "Gossip", "Invoicing", "LeaseFixtures", "Leases", "LedgerSimulator",
        "Lightning", "LightningPayments", "Market", "NodeCore", "NodeCrypto", "Payments", "Profiles", "ProviderTerms",
        "Records", "Settlement", "WalletKeys", "Wire",
      ]),
    .testTarget(
      name: "ChannelsTests",
      dependencies: [
        "ChainClient", "Channels", "EVM", "Market", "NodeCrypto", "NodeProcesses", "ProviderTerms", "TestFiles",
        "WalletKeys",
      ],
      exclude: ["x402_opinion.py"]),
    .testTarget(
      name: "InvoicingTests", dependencies: ["Invoicing", "Market", "NodeCrypto", "Records", "TestFiles", "Wire"],
      exclude: ["Validator"]),
    .testTarget(
      name: "LightningTests",
      dependencies: [
        "Lightning", "LightningClient", "Market", "NodeCrypto", "Records", "TestFiles", "WalletConnect", "WalletKeys",
      ]),
  ])

let machinesTests = testGroup(
  "Machines",
  [
    .testTarget(name: "ProxyFixtures", dependencies: ["NIOCore", "NIOPosix", "ServiceProxy", "Serving"]),
    .testTarget(
      name: "ServiceProxyTests",
      dependencies: ["NIOCore", "NIOPosix", "ProxyFixtures", "ServiceProxy", "Serving", "TestFiles"]),
    .testTarget(
      name: "TaskFilesTests",
      dependencies: [
        "ClientFixtures", "CommandSupport", "Jobs", "Market", "NodeAPI", "NodeConsole", "P2PNode", "Programs",
        "Purchasing", "Renting", "SampleDocuments", "TaskFiles", "TestFiles", "WorkerProtocol",
      ]),
    .testTarget(
      name: "WorkerCoreTests", dependencies: ["Market", "Worker", "WorkerCore", "WorkerFixtures", "WorkerProtocol"]),
    .testTarget(name: "WorkerFixtures", dependencies: ["Market", "Worker", "WorkerCore", "WorkerProtocol"]),
    .testTarget(name: "GPUChecksTests", dependencies: ["GPUChecks", "Market"]),
    .testTarget(
      name: "PurchasingTests",
      dependencies: [
        "Market", "NodeAPI", "NodeCrypto", "Purchasing", "SampleDocuments", "TestIdentifiers", "WorkerProtocol",
      ]),
    .testTarget(name: "WorkspacesTests", dependencies: ["Keeping", "Market", "Programs", "TestFiles", "Workspaces"]),
    // What the tests of leases and of accounts share. It reaches into Leases, which only a test target may.
    .testTarget(
      name: "LeaseFixtures", dependencies: ["Leases", "Market", "NodeCrypto", "ProviderTerms", "Records", "Settlement"]),
    .testTarget(name: "HardwareTests", dependencies: ["Hardware"]),
    .testTarget(
      name: "JobsTests",
      dependencies: ["Jobs", "Market", "NodeAPI", "NodeCrypto", "Purchasing", "SampleDocuments", "TestIdentifiers"]),
    .testTarget(
      name: "KeepingTests",
      dependencies: ["Keeping", "Market", "NodeAPI", "NodeCrypto", "TestFiles", "TestIdentifiers", "WorkerProtocol"]),
    .testTarget(
      name: "LeasesTests",
      dependencies: [
        "LeaseFixtures", "Leases", "Market", "NodeCrypto", "Profiles", "ProviderTerms", "Records", "Settlement",
        "TestLength", "Wire",
      ]),
    .testTarget(
      name: "ServingTests",
      dependencies: [
        "Jobs", "Market", "NodeAPI", "NodeCrypto", "ProxyFixtures", "ServiceProxy", "Serving", "TestIdentifiers",
      ]),
    .testTarget(
      name: "WorkerTests",
      dependencies: [
        "Files", "GPUChecks", "Hardware", "Market", "NodeAPI", "NodeProcesses", "Programs", "TestFiles", "TestLength",
        "Worker", "WorkerCore", "WorkerFixtures", "WorkerProtocol",
      ],
      exclude: ["Client"]),
  ])

let nodeTests = testGroup(
  "Node",
  [
    .testTarget(
      name: "APIFixtures",
      dependencies: [
        "Market", "NodeAPI", "NodeClient", "NodeConsole", "NodeCrypto", "TestFiles", "TestIdentifiers",
        "WorkerProtocol",
      ]),
    .testTarget(
      name: "ClientFixtures",
      dependencies: [
        "Market", "NIOCore", "NIOPosix", "NodeAPI", "NodeClient", "NodeCrypto", "Purchasing", "SampleDocuments",
        "TestIdentifiers", "WorkerProtocol",
      ]),
    .testTarget(
      name: "CoordinationTests", dependencies: ["Coordination", "Market", "NodeAPI", "NodeCrypto", "TestIdentifiers"]),
    .testTarget(
      name: "NodeClientTests",
      dependencies: ["ClientFixtures", "Market", "NIOCore", "NIOHTTP1", "NodeAPI", "NodeClient", "TestFiles"]),
    .testTarget(
      name: "NodeConsoleTests",
      dependencies: [
        "APIFixtures", "Market", "NodeAPI", "NodeConsole", "NodeCrypto", "TestIdentifiers", "WorkerProtocol",
      ]),
    .testTarget(name: "NodeFilesTests", dependencies: ["Jobs", "NodeFiles", "Renting", "TestFiles"]),
    .testTarget(name: "NodeMetricsTests", dependencies: ["Metrics", "NodeMetrics"]),
    .testTarget(
      name: "DashboardTests", dependencies: ["Dashboard", "TestFiles"], exclude: ["Browser", "Modules"]),
    .testTarget(
      name: "NodeAPITests",
      dependencies: [
        "APIFixtures", "Market", "NodeAPI", "NodeConsole", "NodeCrypto", "Settlement", "TestFiles", "TestIdentifiers",
        "WorkerProtocol",
      ]),
    .testTarget(
      name: "NodeServerTests",
      dependencies: [
        "Accounts", "Claims", "Coordination", "Files", "Gossip", "HTTPTypes", "Hummingbird", "Invoicing", "Leases",
        "Logging", "Market", "NIOCore", "NIOPosix", "NodeAPI", "NodeClient", "NodeCore", "NodeCrypto", "NodeFiles",
        "NodeMetrics", "NodeServer", "Payments", "Profiles", "Proofs", "ProviderTerms", "Purchasing", "Records",
        "Relaying", "Settlement", "Store", "TestFiles", "TestIdentifiers", "Transport", "WorkerProtocol",
      ]),
    .testTarget(
      name: "StoreTests", dependencies: ["Files", "GRDB", "Market", "MarketData", "NodeCrypto", "Store", "TestFiles"]),
  ])

let commandLineTests = testGroup(
  "CommandLine",
  [
    .testTarget(name: "AdministrationTests", dependencies: ["Administration", "P2PNode"]),
    .testTarget(
      name: "CommandsTests",
      dependencies: [
        "ClientFixtures", "CommandSupport", "Commands", "Market", "NodeAPI", "NodeClient", "NodeConsole", "NodeCrypto",
        "NodeFiles", "P2PNode", "SampleDocuments", "TestFiles", "TestIdentifiers",
      ]),
    .testTarget(
      name: "RentingTests",
      dependencies: [
        "ArgumentParser", "ClientFixtures", "CommandSupport", "Commands", "Files", "Jobs", "Market", "NodeAPI",
        "NodeClient", "NodeConsole", "NodeCrypto", "NodeFiles", "P2PNode", "Programs", "Purchasing", "Renting",
        "SampleDocuments", "TaskFiles", "TestFiles", "TestIdentifiers", "WorkerProtocol", "Workspaces",
      ]),
  ])

let simulationTests = testGroup(
  "Simulation",
  [
    .testTarget(
      name: "LedgerSimulatorTests", dependencies: ["LedgerSimulator", "Market", "Simulator", "TestFiles", "TestLength"]),
    .testTarget(
      name: "SimulatorTests",
      dependencies: ["Gossip", "Market", "NodeCore", "NodeCrypto", "Settlement", "Simulator", "TestLength", "Wire"]),
  ])

let systemTests = testGroup(
  "System",
  [
    .testTarget(name: "FilesTests", dependencies: ["Files", "TestFiles"]),
    .testTarget(name: "ProgramsTests", dependencies: ["Programs"]),
  ])

let tests = [
  topLevelTests, tradingTests, networkingTests, moneyTests, machinesTests, nodeTests, commandLineTests, simulationTests,
  systemTests,
].flatMap(\.self)

let package = Package(
  name: "p2pnode",
  products: [
    .executable(name: "p2pnode", targets: ["P2PNode"]),
    .executable(name: "testnet", targets: ["Testnet"]),
    .executable(name: "torture", targets: ["Torture"]),
    .executable(name: "month", targets: ["MonthRehearsal"]),
    .library(name: "partition", type: .dynamic, targets: ["CPartition"]),
    .library(name: "faults", type: .dynamic, targets: ["CFaults"]),
    .library(name: "fakenvml", type: .dynamic, targets: ["CFakeNVML"]),
    .executable(name: "benchmarks", targets: ["Benchmarks"]),
    .executable(name: "regressions", targets: ["Regressions"]),
    .executable(name: "simulate", targets: ["Simulate"]),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
    .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0"),
    .package(url: "https://github.com/apple/swift-configuration", exact: "1.4.0", traits: ["YAML"]),
    .package(url: "https://github.com/apple/swift-http-types", exact: "1.8.0"),
    .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
    .package(url: "https://github.com/apple/swift-metrics", exact: "2.13.0"),
    .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
    .package(url: "https://github.com/apple/swift-nio-extras", exact: "1.35.2"),
    .package(url: "https://github.com/apple/swift-protobuf", exact: "1.39.0"),
    .package(url: "https://github.com/apple/swift-system", exact: "1.8.1"),
    .package(url: "https://github.com/groue/GRDB.swift", exact: "7.10.0"),
    .package(url: "https://github.com/hummingbird-project/hummingbird", exact: "2.28.1"),
    .package(url: "https://github.com/jpsim/Yams", exact: "6.2.2"),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", exact: "2.13.0"),
    .package(url: "https://github.com/swiftlang/swift-subprocess", exact: "1.0.2"),
  ],
  targets: [
    topLevel, systemLibraries, networking, trading, money, machines, node, commandLine, simulation, tools, tests,
  ].flatMap(\.self),
  swiftLanguageModes: [.v6]
)

/// The modules that we import from each package.
let libraries: [String: [String]] = [
  "GRDB.swift": ["GRDB", "GRDBSQLite"],
  "hummingbird": ["Hummingbird", "HummingbirdCore"],
  "swift-argument-parser": ["ArgumentParser"],
  "swift-collections": ["DequeModule", "HeapModule"],
  "swift-configuration": ["Configuration"],
  "swift-http-types": ["HTTPTypes"],
  "swift-log": ["Logging"],
  "swift-metrics": ["CoreMetrics", "Metrics"],
  "swift-nio": ["NIOCore", "NIOEmbedded", "NIOHTTP1", "NIOPosix", "NIOWebSocket"],
  "swift-nio-extras": ["NIOHTTPTypes"],
  "swift-protobuf": ["SwiftProtobuf"],
  "swift-service-lifecycle": ["ServiceLifecycle", "UnixSignals"],
  "swift-subprocess": ["Subprocess"],
  "swift-system": ["SystemPackage"],
  "Yams": ["Yams"],
]
for target in package.targets {
  for case (let index, .byNameItem(let module, _)) in target.dependencies.enumerated() {
    guard let library = libraries.first(where: { $0.value.contains(module) }) else { continue }
    target.dependencies[index] = .product(name: module, package: library.key)
  }
}

/// The dependencies of our dependencies, at the versions that are tested, each with one of its products.
let indirectDependencies: [(owner: String, name: String, version: Version, product: String)] = [
  ("apple", "swift-algorithms", "1.2.1", "Algorithms"),
  ("apple", "swift-asn1", "1.7.4", "SwiftASN1"),
  ("apple", "swift-async-algorithms", "1.1.4", "AsyncAlgorithms"),
  ("apple", "swift-atomics", "1.3.0", "Atomics"),
  ("apple", "swift-certificates", "1.21.1", "X509"),
  ("apple", "swift-crypto", "4.5.2", "Crypto"),
  ("apple", "swift-distributed-tracing", "1.7.3", "Tracing"),
  ("apple", "swift-http-structured-headers", "1.7.0", "RawStructuredFieldValues"),
  ("apple", "swift-nio-http2", "1.46.0", "NIOHTTP2"),
  ("apple", "swift-nio-ssl", "2.37.6", "NIOSSL"),
  ("apple", "swift-nio-transport-services", "1.28.0", "NIOTransportServices"),
  ("apple", "swift-numerics", "1.1.1", "RealModule"),
  ("apple", "swift-service-context", "1.5.1", "ServiceContextModule"),
  ("swift-server", "async-http-client", "1.37.0", "AsyncHTTPClient"),
]
for (owner, name, version, product) in indirectDependencies {
  package.dependencies.append(.package(url: "https://github.com/\(owner)/\(name)", exact: version))
  // SwiftPM warns about a package that no target uses. A use under a condition that never holds builds nothing.
  let use = Target.Dependency.product(name: product, package: name, condition: .when(platforms: [.custom("none")]))
  package.targets.first { $0.name == "P2PNode" }?.dependencies.append(use)
}

for target in package.targets where target.type != .system {
  target.swiftSettings = (target.swiftSettings ?? []) + strictness
}

// scripts/build sets the variable to choose what a debug build optimizes. By default it optimizes nothing, since a package
// with unsafe flags cannot be a dependency.
let hotSpots: Set = ["BookChecking", "GPUChecks", "Market", "NodeCrypto", "OrderBook"]
let optimized: [String: Set<String>] = [
  // These are small. Without GPUChecks, checking one stand-in GPU would take many seconds.
  "minimal": hotSpots,
  // Simulations of whole networks then take a seventh of the time, and compiling these targets five times as long.
  "cores": hotSpots.union([
    "Accounts", "Channels", "Claims", "Deposits", "EVM", "Gossip", "Jobs", "Leases", "LedgerSimulator",
    "LightningPayments", "NodeCore", "Payments", "Profiles", "ProviderTerms", "Records", "Settlement", "Simulator",
  ]),
]
if let level = Context.environment["P2PNODE_OPTIMIZE"], let names = optimized[level] {
  for target in package.targets where names.contains(target.name) {
    target.swiftSettings = (target.swiftSettings ?? []) + [.unsafeFlags(["-O"], .when(configuration: .debug))]
  }
}

// scripts/build turns the index off, which saves a tenth of the time. SwiftPM still needs that of the tests to find them.
if let index = Context.environment["P2PNODE_TEST_INDEX"] {
  for target in package.targets where target.isTest {
    target.swiftSettings = (target.swiftSettings ?? []) + [.unsafeFlags(["-index-store-path", index])]
  }
}

// Parts of the package, which build sooner than all of it. Each is these targets and all that they depend on. The name of
// one target also selects a part.
let testsOfTools: Set = ["BenchmarksTests", "TortureTests"]
let parts: [String: Set<String>] = [
  "testnet": ["CPartition", "P2PNode", "Testnet"],
  "quick": Set(tests.filter(\.isTest).map(\.name) + ["CFakeNVML", "CFaults", "CPartition"]).subtracting(testsOfTools),
  "simulations": [
    "AccountsTests", "GossipTests", "LeasesTests", "LedgerSimulatorTests", "NodeCoreTests", "SimulatorTests",
    "StandingTests",
  ],
  "book": ["BookCheck", "OrderBookTests"],
  "core": [
    "BookCheck", "Simulate", "Benchmarks", "Regressions", "CryptoTests", "MarketTests", "OrderBookTests", "GossipTests",
    "MarketDataTests", "SettlementTests", "LeasesTests", "AccountsTests", "LedgerSimulatorTests", "NodeCoreTests",
    "SimulatorTests",
    "StyleTests", "InvoicingTests", "RelayingTests",
  ],
  "fuzz": ["Fuzz", "FuzzTests"],
]
let part = Context.environment["P2PNODE_ONLY"]
if part == "fuzz" {
  // libFuzzer has the `main`, so it links only where `--sanitize fuzzer` is given, as scripts/fuzz does.
  package.targets.append(
    .executableTarget(
      name: "Fuzz", dependencies: ["FuzzTargets"], path: "Tests/Fuzz",
      swiftSettings: [.unsafeFlags(["-parse-as-library"])]))
}
for target in package.targets where target.name == "Benchmarks" {
  if part == "core" {
    // Without the node's rows, which need the network libraries.
    target.exclude = ["Node", "Rival", "Serving", "Streams", "Year"]
    target.dependencies.removeAll { dependency in
      guard case .byNameItem(let name, _) = dependency else { return true }
      return ["Accounts", "NodeClient", "NodeProcesses", "Programs", "Simulator", "Store", "Transport", "Worker"]
        .contains(name)
    }
  } else {
    target.swiftSettings = (target.swiftSettings ?? []) + [.define("NODE_BENCHMARKS")]
  }
}
if let part {
  let wanted = parts[part] ?? [part]
  var kept = wanted
  var unvisited = wanted
  while let next = unvisited.popFirst() {
    let dependencies = package.targets.first { $0.name == next }?.dependencies ?? []
    for case .byNameItem(let name, _) in dependencies where kept.insert(name).inserted { unvisited.insert(name) }
  }
  package.targets.removeAll { !kept.contains($0.name) }
  package.products.removeAll { product in
    let targets = (product as? Product.Executable)?.targets ?? (product as? Product.Library)?.targets ?? []
    return !kept.isSuperset(of: targets)
  }
  let used = Set(
    package.targets.flatMap(\.dependencies).compactMap { dependency in
      if case .productItem(_, let package?, _, _) = dependency { package } else { nil }
    })
  package.dependencies.removeAll { dependency in
    guard case .sourceControl(_, let location, _) = dependency.kind else { return true }
    return !used.contains { location.hasSuffix("/\($0)") }
  }
}
