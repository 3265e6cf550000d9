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

  /// The image, pinned so that what it needs of a machine does not change. Those with PyTorch have 2.8, whose NCCL 2.27
  /// works in containers that may not set a memory policy.
  public var image: String {
    switch self {
    case .pytorch: "docker.io/pytorch/pytorch:2.8.0-cuda12.8-cudnn9-runtime"
    case .cuda: "docker.io/nvidia/cuda:12.8.1-devel-ubuntu24.04"
    case .vllm: "docker.io/vllm/vllm-openai:v0.11.0"
    case .jupyter: "quay.io/jupyter/pytorch-notebook:cuda12-2025-08-18"
    }
  }

  package var command: String? {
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

  /// The oldest NVIDIA driver that fully supports the image's CUDA, which is 12.8 in all of them.
  public var minimumDriver: DriverVersion { DriverVersion(numbers: [570]) }

  /// What the image needs of a machine.
  public var demand: MachineDemand {
    var demand = MachineDemand()
    demand.driver = minimumDriver
    demand.cuda = DriverVersion(numbers: [12, 8])
    return demand
  }

  /// The models of NVIDIA's data center GPUs on which the image's programs do not run.
  private var unsupportedModels: [String] {
    let pascal = ["P4", "P40", "P100"]
    return switch self {
    case .cuda: []
    case .pytorch, .jupyter: pascal
    case .vllm: pascal + ["V100"]
    }
  }

  /// Whether the image's programs run on the GPUs of a class.
  public func supports(_ gpuClass: NetworkDocument.GPUClassDocument) -> Bool {
    let words = gpuClass.model.uppercased().split(separator: " ").map(String.init)
    return gpuClass.vendor.uppercased() == "NVIDIA" && !words.contains(where: unsupportedModels.contains)
  }

  /// A sentence about a driver that is too old or unknown; nil when it is sufficient.
  ///
  /// - Parameter driver: what the provider's profile or offer states.
  public func warning(aboutDriver driver: String?) -> String? {
    let need = "The template \(rawValue) needs NVIDIA driver \(minimumDriver) or later"
    guard let version = driver.flatMap({ DriverVersion($0) }) else {
      return "\(need). This machine's driver version is unknown; run nvidia-smi in the lease to see it."
    }
    return version < minimumDriver ? "\(need), and this machine has \(version). CUDA programs may fail." : nil
  }
}

extension LeaseTemplate {
  /// The variable from which JupyterLab takes its token.
  package static let jupyterTokenVariable = "JUPYTER_TOKEN"

  /// The template whose server a setup starts; nil if it starts none of them.
  package init?(of setup: LeaseSetupDocument) {
    guard let command = setup.command, let template = Self.allCases.first(where: { $0.command == command }) else {
      return nil
    }
    self = template
  }
}
