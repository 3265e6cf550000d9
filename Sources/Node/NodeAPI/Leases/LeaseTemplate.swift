import Market
import WorkerProtocol

/// An image and a start command for a usual purpose, under a short name. Servers listen on the container's loopback
/// address, which only the renter's ssh reaches.
public enum LeaseTemplate: String, CaseIterable, Codable, Sendable {
  /// PyTorch.
  case pytorch
  /// CUDA with its compiler.
  case cuda
  /// vLLM's server.
  case vllm
  /// JupyterLab with PyTorch.
  case jupyter

  /// Its entry in a table.
  public func image(in software: SoftwareTable) -> CUDAImage {
    switch self {
    case .pytorch: software.pytorch
    case .cuda: software.cuda
    case .vllm: software.vllm
    case .jupyter: software.jupyter
    }
  }

  /// The start command.
  ///
  /// - Parameter arguments: the renter's own, which replace the defaults of the same names.
  package func command(adding arguments: String? = nil) -> String? {
    guard let server else { return nil }
    let stated = arguments?.replacing("_", with: "-") ?? ""
    let defaults = defaultOptions.filter { !stated.contains($0.key) }.map { "\($0.key) \($0.value)" }
    return ([server] + defaults + [arguments].compactMap(\.self)).joined(separator: " ")
  }

  /// vLLM exits unless a model's whole context fits, and a worker sells a GPU of which a tenth is in use.
  private var defaultOptions: KeyValuePairs<String, String> {
    switch self {
    case .vllm: ["--max-model-len": "auto", "--gpu-memory-utilization": "0.9"]
    // A deleted model would keep its space on the disk.
    case .jupyter: ["--FileContentsManager.delete_to_trash": "False"]
    case .pytorch, .cuda: [:]
    }
  }

  private var server: String? {
    switch self {
    case .pytorch, .cuda: nil
    case .vllm: #"vllm serve "${MODEL:?name one with: env MODEL=NAME}" --host 127.0.0.1 --port 8000"#
    case .jupyter: "jupyter lab --allow-root --no-browser --ip 127.0.0.1 --port 8888"
    }
  }

  /// The port on which the start command's server listens; nil without one.
  public var port: Int? {
    switch self {
    case .pytorch, .cuda: nil
    case .vllm: 8000
    case .jupyter: 8888
    }
  }
}

extension CUDAImage {
  /// What the image needs of a machine.
  public var demand: MachineDemand {
    var demand = MachineDemand()
    demand.driver = needs.driver
    demand.cuda = needs.cuda
    return demand
  }

  /// Whether the image's programs run on the GPUs of a class.
  public func supports(_ gpuClass: NetworkDocument.GPUClassDocument) -> Bool {
    gpuClass.vendor.uppercased() == "NVIDIA" && needs.supports(gpu: gpuClass.model)
  }

  /// A sentence about a driver that is too old or unknown; nil when it is sufficient.
  ///
  /// - Parameter driver: what the provider's profile or offer states.
  public func warning(aboutDriver driver: String?) -> String? {
    let need = "The image needs NVIDIA driver \(needs.driver) or later"
    guard let version = driver.flatMap({ DriverVersion($0) }) else {
      return "\(need). This machine's driver version is unknown; run nvidia-smi in the lease to see it."
    }
    return version < needs.driver ? "\(need), and this machine has \(version). CUDA programs may fail." : nil
  }
}

extension LeaseTemplate {
  /// The variable from which JupyterLab takes its token.
  package static let jupyterTokenVariable = "JUPYTER_TOKEN"

  /// The template whose server a setup starts; nil if it starts none of them.
  package init?(of setup: LeaseSetupDocument) {
    guard let command = setup.command else { return nil }
    // Leases of earlier versions have no default options.
    guard let template = Self.allCases.first(where: { [$0.command(), $0.server].contains(command) }) else { return nil }
    self = template
  }
}
