// swift-tools-version: 6.2
import PackageDescription

/// Continuous integration sets the variable; a newer compiler's new warning must not keep anybody from building.
let strictness: [SwiftSetting] =
  Context.environment["P2PNODE_WARNINGS_AS_ERRORS"] == nil ? [] : [.treatAllWarnings(as: .error)]

/// The commit, as scripts/package gives it: a manifest is cached, so it cannot look for it itself.
let commit: [CSetting] =
  Context.environment["P2PNODE_COMMIT"].map { [.define("P2PNODE_COMMIT", to: "\"\($0)\"")] } ?? []

/// Targets in the order of their imports: a target imports only targets above it. `docs/internals/ARCHITECTURE.md` gives the
/// reason for each, and `Tests/StyleTests` checks what the compiler does not.
let package = Package(
  name: "p2pnode",
  products: [
    .executable(name: "p2pnode", targets: ["P2PNode"]),
    .executable(name: "testnet", targets: ["Testnet"]),
    .executable(name: "torture", targets: ["Torture"]),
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
    .package(url: "https://github.com/groue/GRDB.swift", exact: "7.10.0"),
    .package(url: "https://github.com/hummingbird-project/hummingbird", exact: "2.28.1"),
    .package(url: "https://github.com/jpsim/Yams", exact: "6.2.2"),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", exact: "2.13.0"),
    .package(url: "https://github.com/swiftlang/swift-subprocess", exact: "1.0.2"),
  ],
  targets: [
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

    // Named NodeCrypto because a module named Crypto would clash with swift-crypto's.
    .target(name: "NodeCrypto", dependencies: ["CFiles", "CSecp256k1", "CSodium"], path: "Sources/Crypto"),
    .target(name: "Market", dependencies: ["NodeCrypto"]),
    .target(
      name: "Wire",
      dependencies: [.product(name: "SwiftProtobuf", package: "swift-protobuf")]),
    .target(name: "OrderBook", dependencies: ["CMemory", "NodeCrypto", "Market"]),
    .target(
      name: "Gossip",
      dependencies: [
        "NodeCrypto", "Market", "Wire", .product(name: "DequeModule", package: "swift-collections"),
      ]),
    .target(name: "MarketData", dependencies: ["NodeCrypto", "Market"]),
    .target(name: "Settlement", dependencies: ["NodeCrypto", "Market", "Wire", "MarketData"]),
    .target(
      name: "Records",
      dependencies: [
        "NodeCrypto", "Market", "Wire", "Settlement", .product(name: "HeapModule", package: "swift-collections"),
      ]),
    .target(name: "Relaying", dependencies: ["NodeCrypto", "Market", "Wire", "Gossip", "Settlement", "Records"]),
    .target(name: "Invoicing", dependencies: ["NodeCrypto", "Market", "Wire", "Settlement", "Records"]),
    .target(name: "Leases", dependencies: ["NodeCrypto", "Market", "Wire", "Settlement", "Records"]),
    .target(name: "EVM", dependencies: ["NodeCrypto"]),
    .target(name: "Channels", dependencies: ["NodeCrypto", "Market", "Wire", "Settlement", "Records", "EVM"]),
    .target(
      name: "Profiles",
      dependencies: ["NodeCrypto", "Market", "Wire", "Gossip", "Settlement", "Records", "Leases", "Channels"]),
    .target(
      name: "NodeCore",
      dependencies: [
        "NodeCrypto", "Market", "Wire", "OrderBook", "Gossip", "Settlement", "Profiles",
        .product(name: "DequeModule", package: "swift-collections"),
        .product(name: "HeapModule", package: "swift-collections"),
      ]),
    .target(
      name: "Accounts",
      dependencies: [
        "NodeCrypto", "Market", "Wire", "Gossip", "Settlement", "Records", "Invoicing", "Leases", "Profiles",
        "NodeCore", "EVM", "Channels",
      ]),

    .target(
      name: "Simulator",
      dependencies: [
        "NodeCrypto", "Market", "Wire", "OrderBook", "Gossip", "Settlement", "Records", "Leases", "Profiles",
        "NodeCore",
        .product(name: "DequeModule", package: "swift-collections"),
      ]),
    .target(
      name: "LedgerSimulator",
      dependencies: [
        "NodeCrypto", "Market", "Wire", "Gossip", "Settlement", "Records", "Leases", "NodeCore", "Accounts",
        "EVM", "Channels", "Profiles",
        .product(name: "HeapModule", package: "swift-collections"),
      ]),
    .executableTarget(
      name: "Simulate",
      dependencies: [
        "Gossip", "Simulator", "LedgerSimulator",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ]),

    .target(
      name: "Store",
      dependencies: [
        "NodeCrypto", "Market", .product(name: "GRDB", package: "GRDB.swift"),
        .product(name: "GRDBSQLite", package: "GRDB.swift"),
      ]),
    .target(
      name: "Transport",
      dependencies: [
        "NodeCrypto",
        .product(name: "NIOCore", package: "swift-nio"),
        .product(name: "NIOPosix", package: "swift-nio"),
        .product(name: "Logging", package: "swift-log"),
      ]),
    .target(name: "ChainClient", dependencies: ["CHTTP", "NodeCrypto", "Market", "EVM", "Channels"]),
    .target(name: "WorkerProtocol", dependencies: ["Market"]),
    .target(name: "NodeAPI", dependencies: ["NodeCrypto", "Market", "Settlement", "WorkerProtocol"]),
    .target(name: "Jobs", dependencies: ["Market", "NodeAPI", "NodeCrypto", "WorkerProtocol"]),
    .target(name: "Standing", dependencies: ["NodeCrypto", "Market", "OrderBook", "NodeAPI", "WorkerProtocol"]),
    .target(name: "PriceFiles", dependencies: ["Market", "NodeAPI", "Standing"]),
    // Named NodeMetrics because a module named Metrics would clash with swift-metrics's.
    .target(name: "NodeMetrics", dependencies: [.product(name: "CoreMetrics", package: "swift-metrics")]),
    .target(
      name: "NodeClient",
      dependencies: [
        "Market", "NodeAPI", "WorkerProtocol",
        .product(name: "NIOCore", package: "swift-nio"),
        .product(name: "NIOHTTP1", package: "swift-nio"),
        .product(name: "NIOPosix", package: "swift-nio"),
      ]),
    // The page is served as it stands: no build step, no dependency.
    .target(name: "Dashboard", dependencies: ["NodeCrypto"], resources: [.copy("Site")]),
    .target(name: "Programs", dependencies: ["CLinux"]),
    .target(name: "Hardware", dependencies: ["CNVML", "COpenCL", "Programs"]),
    .target(
      name: "Worker",
      dependencies: [
        "Programs", "CLinux", "Hardware", "Leases", "Market", "WorkerProtocol",
        .product(name: "NIOCore", package: "swift-nio"),
        .product(name: "NIOHTTP1", package: "swift-nio"),
        .product(name: "NIOPosix", package: "swift-nio"),
        .product(name: "NIOWebSocket", package: "swift-nio"),
        .product(name: "Yams", package: "Yams"),
      ]),
    .target(
      name: "NodeServer",
      dependencies: [
        "Accounts", "CQREncode", "Standing", "Programs", "CVersion", "Dashboard", "NodeCrypto", "Market", "OrderBook",
        "Gossip", "MarketData", "Settlement", "Records", "Leases", "NodeCore", "Store", "Transport", "NodeAPI",
        "WorkerProtocol", "Jobs",
        "NodeMetrics", "Invoicing", "PriceFiles", "Profiles", "Relaying", "EVM", "Channels", "ChainClient",
        .product(name: "Configuration", package: "swift-configuration"),
        .product(name: "HTTPTypes", package: "swift-http-types"),
        .product(name: "Hummingbird", package: "hummingbird"),
        .product(name: "HummingbirdCore", package: "hummingbird"),
        .product(name: "Logging", package: "swift-log"),
        .product(name: "Metrics", package: "swift-metrics"),
        .product(name: "NIOCore", package: "swift-nio"),
        .product(name: "NIOHTTPTypes", package: "swift-nio-extras"),
        .product(name: "NIOPosix", package: "swift-nio"),
        .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
        .product(name: "UnixSignals", package: "swift-service-lifecycle"),
        .product(name: "Yams", package: "Yams"),
      ]),
    .executableTarget(
      name: "P2PNode",
      dependencies: [
        "CLibedit", "NodeCrypto", "Market", "Gossip", "Settlement", "NodeAPI", "WorkerProtocol", "NodeClient",
        "NodeServer",
        "Hardware", "Worker",
        "Jobs", "Programs", "Store",
        .product(name: "Yams", package: "Yams"),
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
        .product(name: "Logging", package: "swift-log"),
      ]),
    .target(name: "MarketFiles", dependencies: ["Market"], path: "Testnet/MarketFiles"),
    .target(
      name: "NodeProcesses",
      dependencies: [
        "NodeAPI", "WorkerProtocol", "Programs", "Worker", "ChainClient",
        .product(name: "Subprocess", package: "swift-subprocess"),
      ],
      path: "Testnet/Processes"),
    .executableTarget(
      name: "Testnet",
      dependencies: [
        "Market", "MarketFiles", "NodeAPI", "WorkerProtocol", "NodeClient", "NodeProcesses",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
        .product(name: "Subprocess", package: "swift-subprocess"),
      ],
      path: "Testnet/Launcher"),
    // Preloaded into a node, never linked: it stands in front of the C library.
    .target(name: "CFaults", path: "Testnet/Faults"),
    // Loaded by a command of a test in the place of NVIDIA's library, never linked.
    .target(name: "CFakeNVML", path: "Tests/FakeNVML"),
    .executableTarget(
      name: "Torture",
      dependencies: [
        "NodeCrypto", "Market", "Store", "NodeAPI", "NodeClient", "NodeProcesses",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
        .product(name: "GRDB", package: "GRDB.swift"),
      ],
      path: "Testnet/Torture"),
    .executableTarget(
      name: "Benchmarks",
      dependencies: [
        "CMalloc", "CSodium", "Jobs", "Standing", "NodeCrypto", "Market", "MarketFiles", "OrderBook", "Settlement",
        "NodeAPI", "WorkerProtocol", "Gossip", "Leases", "NodeCore", "Store", "NodeClient", "NodeProcesses",
        "Transport", "PriceFiles",
        .product(name: "GRDB", package: "GRDB.swift"),
        .product(name: "Logging", package: "swift-log"),
        .product(name: "NIOCore", package: "swift-nio"),
        .product(name: "NIOHTTP1", package: "swift-nio"),
        .product(name: "NIOPosix", package: "swift-nio"),
        .product(name: "NIOWebSocket", package: "swift-nio"),
      ],
      path: "Benchmarks"),

    // Stands in front of the C library's allocator in the program that it is linked into.
    .target(name: "CCounters", path: "Tests/CCounters"),
    .executableTarget(
      name: "Regressions",
      dependencies: ["CCounters", "NodeCrypto", "Market", "Wire", "OrderBook", "Gossip", "NodeCore"],
      path: "Tests/Regressions", exclude: ["thresholds.json"]),

    .target(name: "TestLength", path: "Tests/TestLength"),
    .testTarget(name: "CryptoTests", dependencies: ["NodeCrypto"]),
    .testTarget(name: "MarketTests", dependencies: ["Market", "NodeCrypto"]),
    // The plain reference that the order book is checked against, and a program that does it at length.
    .target(
      name: "BookChecking", dependencies: ["OrderBook", "Market", "NodeCrypto"], path: "Tests/BookChecking"),
    .executableTarget(name: "BookCheck", dependencies: ["BookChecking", "OrderBook"], path: "Tests/BookCheck"),
    .testTarget(
      name: "OrderBookTests", dependencies: ["BookChecking", "OrderBook", "Market", "NodeCrypto"],
      exclude: ["Fixtures"]),
    // One check for each parser of bytes that strangers write: run by a test on the kept inputs, and by libFuzzer.
    .target(
      name: "FuzzTargets",
      dependencies: [
        "Profiles", "NodeCrypto", "Market", "Wire", "Gossip", "Settlement", "Invoicing", "NodeCore", "Records",
        "Leases",
        "Accounts", "Transport", "NodeAPI", "Relaying",
        .product(name: "NIOCore", package: "swift-nio"),
      ],
      path: "Tests/FuzzTargets"),
    .testTarget(
      name: "FuzzTests",
      dependencies: [
        "FuzzTargets", "Channels", "EVM", "Gossip", "Profiles", "Relaying", "Records", "Leases", "Accounts",
        "Invoicing", "NodeCrypto",
        "Market",
        "NodeAPI", "Settlement",
        "Wire",
      ]),
    .testTarget(name: "GossipTests", dependencies: ["Gossip", "Market", "NodeCrypto", "Wire", "TestLength"]),
    .testTarget(
      name: "RelayingTests",
      dependencies: ["Relaying", "Gossip", "Records", "Settlement", "Market", "NodeCrypto", "TestLength"]),
    .testTarget(name: "MarketDataTests", dependencies: ["MarketData", "Market", "NodeCrypto"]),
    .testTarget(name: "SettlementTests", dependencies: ["Settlement", "Market", "NodeCrypto", "Wire"]),
    .testTarget(
      name: "InvoicingTests", dependencies: ["Invoicing", "Market", "NodeCrypto", "Records", "Wire"],
      exclude: ["Validator"]),
    .testTarget(
      name: "ChannelsTests", dependencies: ["Channels", "EVM", "ChainClient", "Market", "NodeCrypto", "NodeProcesses"],
      exclude: ["x402_opinion.py"]),
    .testTarget(
      name: "LeasesTests",
      dependencies: [
        "LedgerSimulator", "Accounts", "Gossip", "NodeCore", "Leases", "Records", "Settlement", "Market", "NodeCrypto",
        "Wire", "Invoicing", "Profiles", "TestLength", "EVM", "Channels",
      ]),
    .testTarget(
      name: "NodeCoreTests",
      dependencies: [
        "Simulator", "NodeCore", "Gossip", "Leases", "Profiles", "Records", "Settlement", "OrderBook", "Market",
        "NodeCrypto", "Wire", "TestLength",
      ]),
    .testTarget(
      name: "SimulatorTests",
      dependencies: ["Simulator", "NodeCore", "Gossip", "Settlement", "Market", "NodeCrypto", "TestLength"]),
    .testTarget(
      name: "StoreTests",
      dependencies: ["Store", "NodeCrypto", .product(name: "GRDB", package: "GRDB.swift")]),
    .testTarget(
      name: "TransportTests",
      dependencies: [
        "Transport", "NodeCrypto",
        .product(name: "NIOCore", package: "swift-nio"),
        .product(name: "NIOEmbedded", package: "swift-nio"),
        .product(name: "NIOPosix", package: "swift-nio"),
        .product(name: "Logging", package: "swift-log"),
      ]),
    .testTarget(
      name: "NodeAPITests", dependencies: ["NodeAPI", "WorkerProtocol", "Market", "NodeCrypto", "Settlement"]),
    .testTarget(
      name: "StandingTests",
      dependencies: [
        "Standing", "PriceFiles", "Market", "MarketData", "MarketFiles", "NodeAPI", "WorkerProtocol", "NodeCrypto",
      ]),
    .testTarget(name: "ProgramsTests", dependencies: ["Programs"]),
    .testTarget(name: "HardwareTests", dependencies: ["Hardware"]),
    .testTarget(
      name: "WorkerTests",
      dependencies: [
        "Programs", "Worker", "Hardware", "Leases", "Market", "NodeAPI", "WorkerProtocol", "NodeProcesses",
        "TestLength",
      ],
      exclude: ["Client"]),
    .testTarget(
      name: "ConsoleTests",
      dependencies: [
        "P2PNode", "NodeServer", "Jobs", "Programs", "NodeAPI", "WorkerProtocol", "NodeClient", "NodeCrypto", "Market",
        .product(name: "NIOCore", package: "swift-nio"),
        .product(name: "NIOHTTP1", package: "swift-nio"),
        .product(name: "NIOPosix", package: "swift-nio"),
      ]),
    .testTarget(
      name: "NodeServerTests",
      dependencies: [
        "Accounts", "NodeServer", "NodeMetrics", "NodeAPI", "WorkerProtocol", "NodeClient", "NodeCore", "NodeCrypto",
        "Gossip",
        "Settlement", "Records", "Invoicing", "Leases", "Market", "Store", "Transport", "Profiles", "Relaying",
        .product(name: "Logging", package: "swift-log"),
        .product(name: "Metrics", package: "swift-metrics"),
        .product(name: "NIOCore", package: "swift-nio"),
        .product(name: "NIOPosix", package: "swift-nio"),
      ]),
    .testTarget(
      name: "DashboardTests", dependencies: ["Dashboard"], exclude: ["Browser", "Modules"]),
    .testTarget(
      name: "TestnetTests",
      dependencies: [
        "Testnet", "Market", "MarketFiles", "NodeAPI", "WorkerProtocol", "NodeClient", "NodeProcesses",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ]),
    .testTarget(
      name: "TortureTests",
      dependencies: [
        "Torture", "NodeAPI", "NodeProcesses",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ]),
    .testTarget(
      name: "BenchmarksTests",
      dependencies: ["Benchmarks", "Market", "MarketFiles", "NodeCrypto", "NodeProcesses"]),
    .testTarget(
      name: "DocsTests",
      dependencies: [
        "Accounts", "NodeCore", "NodeAPI", "Gossip", "Records", "Leases", "MarketData", "Settlement", "OrderBook",
        "Market",
        "NodeCrypto", "Wire",
      ],
      exclude: ["vectors"]),
    .testTarget(name: "StyleTests"),
    .testTarget(
      name: "ProcessTests",
      dependencies: [
        "NodeServer", "NodeAPI", "WorkerProtocol", "NodeClient", "NodeCrypto", "Market", "OrderBook", "Settlement",
        "Store", "Transport",
        "Gossip", "NodeCore", "Wire", "NodeProcesses", "Accounts", "Records", "Leases", "Profiles", "Relaying",
        "Programs", "TestLength", "Jobs", "Worker",
        .product(name: "NIOCore", package: "swift-nio"),
        .product(name: "NIOPosix", package: "swift-nio"),
        .product(name: "Logging", package: "swift-log"),
      ],
      exclude: ["API", "Client"]),
  ],
  swiftLanguageModes: [.v6]
)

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
  ("apple", "swift-system", "1.8.1", "SystemPackage"),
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

// The Makefile sets the variable. What decides is optimized in the debug build too: simulations of whole networks take a
// quarter of the time. Not by default, since a package with unsafe flags cannot be a dependency.
let optimized: Set = [
  "NodeCrypto", "Market", "Wire", "OrderBook", "Gossip", "MarketData", "Settlement", "Records", "Leases", "Accounts",
  "NodeCore",
  "Simulator", "LedgerSimulator", "Standing", "PriceFiles", "BookChecking", "Invoicing", "EVM", "Channels",
]
if Context.environment["P2PNODE_OPTIMIZE"] != nil {
  for target in package.targets where optimized.contains(target.name) {
    target.swiftSettings = (target.swiftSettings ?? []) + [.unsafeFlags(["-O"], .when(configuration: .debug))]
  }
}

// Parts of the package that build in a minute or two, without a network library but for the parsers. Each is these targets
// and all that they depend on.
let parts: [String: Set<String>] = [
  "book": ["BookCheck", "OrderBookTests"],
  "core": [
    "BookCheck", "Simulate", "Benchmarks", "Regressions", "CryptoTests", "MarketTests", "OrderBookTests", "GossipTests",
    "MarketDataTests", "SettlementTests", "LeasesTests", "NodeCoreTests", "SimulatorTests", "NodeAPITests", "DocsTests",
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
    target.exclude = ["Node", "Streams"]
    target.dependencies.removeAll { dependency in
      guard case .byNameItem(let name, _) = dependency else { return true }
      return ["Store", "Transport", "NodeClient", "NodeProcesses"].contains(name)
    }
  } else {
    target.swiftSettings = (target.swiftSettings ?? []) + [.define("NODE_BENCHMARKS")]
  }
}
if let part, let wanted = parts[part] {
  // Whatever depends on a target stands below it.
  var kept = wanted
  for target in package.targets.reversed() where kept.contains(target.name) {
    for case .byNameItem(let name, _) in target.dependencies { kept.insert(name) }
  }
  package.targets.removeAll { !kept.contains($0.name) }
  package.products.removeAll { product in
    guard let product = product as? Product.Executable else { return true }
    return !kept.isSuperset(of: product.targets)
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
