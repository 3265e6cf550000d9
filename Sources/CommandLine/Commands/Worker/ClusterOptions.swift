import ArgumentParser
import Foundation
import NodeFiles
import Worker
import WorkerProtocol

/// What runs a worker's leases.
package enum EngineChoice: String, CaseIterable, ExpressibleByArgument {
  case podman, docker, kubernetes

  /// The engine on this machine; nil for a cluster.
  var local: EngineKind? { EngineKind(rawValue: rawValue) }
}

/// How a worker runs a Kubernetes cluster.
struct ClusterOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp("The kubeconfig file (default: the one kubectl uses).", valueName: "file"), completion: .file())
  var kubeconfig: String?

  @Option(
    help: ArgumentHelp("The namespace for leases (default: \(ClusterSettings.defaultNamespace)).", valueName: "name"))
  var namespace: String?

  @Option(help: ArgumentHelp("The p2pnode tools image, which adds the SSH server to each pod.", valueName: "name"))
  var toolsImage: String?

  @Option(help: ArgumentHelp("The storage class for /workspace (default: the cluster's).", valueName: "name"))
  var storageClass: String?

  @Option(help: ArgumentHelp("The priority class of leases (default: the cluster's).", valueName: "name"))
  var priorityClass: String?

  @Flag(help: "Sell even if a lease can reach the machine that it runs on, as on EKS.")
  var acceptHostAccess = false

  @Flag(help: "Sell even if leases can reach each other or the cluster.")
  var acceptUnsafeNetwork = false

  @Option(help: ArgumentHelp("A machine that runs idle work (default: all that are for sale).", valueName: "name"))
  var idleMachine: [String] = []

  /// The names of the options that are given.
  var given: [String] {
    let options = [
      "--kubeconfig": kubeconfig != nil, "--namespace": namespace != nil, "--tools-image": toolsImage != nil,
      "--storage-class": storageClass != nil, "--accept-unsafe-network": acceptUnsafeNetwork,
      "--idle-machine": !idleMachine.isEmpty, "--priority-class": priorityClass != nil,
      "--accept-host-access": acceptHostAccess,
    ]
    return options.filter(\.value).keys.sorted()
  }
}

extension WorkerOptions {
  /// Refuses the options that mean nothing for the engine.
  func validateEngine() throws {
    guard engine == .kubernetes else {
      if let name = cluster.given.first { throw ValidationError("\(name) needs --engine kubernetes") }
      return
    }
    let local = [
      "--gpu": !gpu.isEmpty, "--image-space": imageSpace != nil, "--stand-in": standIn != nil,
      "--idle-gpu": !idleGpu.isEmpty,
    ].merging(guards.givenForOneMachine) { $1 }
    if let name = local.filter(\.value).keys.min() {
      throw ValidationError("\(name) only applies to a single machine, and cannot be used with --engine kubernetes")
    }
    guard cluster.toolsImage != nil else {
      throw ValidationError("--engine kubernetes needs --tools-image, the image that scripts/cluster-image builds")
    }
    if let network, network != "none" {
      throw ValidationError("--network is \"\(network)\"; allowed in a cluster: none")
    }
    if idle != nil, idleImage == nil { throw ValidationError("in a cluster, --idle needs --idle-image") }
    if let idle, ServiceOptions.words(in: idle) == nil {
      throw ValidationError("--idle is missing a closing quotation mark")
    }
    if let namespace = cluster.namespace, namespace.wholeMatch(of: /[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?/) == nil {
      throw ValidationError("--namespace is \"\(namespace)\"; allowed: up to 63 of a-z, 0-9 and -")
    }
  }

  /// The settings for a cluster; nil with an engine on this machine.
  func clusterSettings(socket: String, storage: String) throws -> ClusterSettings? {
    guard engine == .kubernetes, let toolsImage = cluster.toolsImage else { return nil }
    var settings = ClusterSettings(socket: URL(fileURLWithPath: socket).path, storage: storage, toolsImage: toolsImage)
    settings.group = group
    settings.kubeconfig = cluster.kubeconfig
    settings.namespace = cluster.namespace ?? settings.namespace
    settings.software = try .load()
    settings.images = image.isEmpty ? [settings.software.defaultImage] : image
    settings.allowsMail = guards.allow.contains(.mail)
    settings.allowsRouter = guards.allow.contains(.router)
    settings.runtimeClass = runtime
    settings.storageClass = cluster.storageClass
    settings.hasInternet = network == nil
    if !dns.isEmpty { settings.nameServers = dns }
    settings.diskGB = disk ?? settings.diskGB
    settings.keptCPUs = keepCpus
    settings.keptMemoryGB = keepMemory
    settings.acceptsUnsafeNetwork = cluster.acceptUnsafeNetwork
    settings.acceptsHostAccess = cluster.acceptHostAccess
    settings.priorityClass = cluster.priorityClass
    settings.idleImage = idleImage
    settings.idleArguments = idle
    settings.idleMachines = cluster.idleMachine
    return settings
  }
}
