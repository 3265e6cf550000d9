import Foundation
import Market

/// The images and versions that p2pnode chooses for renters. `make scenario NAME=software` reports outdated ones.
public struct SoftwareTable: Codable, Hashable, Sendable {
  /// The image of a provider that names none. It has Python, pip, git and a compiler.
  public var defaultImage = "docker.io/library/python:3.12-bookworm"
  /// `torch.compile` needs the compilers that only the `devel` image has. NCCL 2.27, in PyTorch 2.8, works in containers
  /// that may not set a memory policy.
  public var pytorch = CUDAImage(
    "docker.io/pytorch/pytorch:2.8.0-cuda12.8-cudnn9-devel", .cuda12, notOn: pascal, onlyFor: .amd64)
  /// The CUDA toolkit. Most projects that compile kernels pin a PyTorch of this generation.
  public var cuda = CUDAImage("docker.io/nvidia/cuda:12.8.1-devel-ubuntu24.04", .cuda12, notOn: [])
  /// The toolkit for a task that asks for the first of ``torchBuilds``.
  public var newestCuda = CUDAImage("docker.io/nvidia/cuda:13.2.1-devel-ubuntu24.04", .cuda13, notOn: beforeTuring)
  /// vLLM's server.
  public var vllm = CUDAImage("docker.io/vllm/vllm-openai:v0.34.0", .cuda13, notOn: beforeTuring)
  /// JupyterLab with PyTorch.
  public var jupyter = CUDAImage(
    "quay.io/jupyter/pytorch-notebook:cuda12-2025-08-18", .cuda12, notOn: pascal, onlyFor: .amd64)
  /// ComfyUI publishes no image, and asks for a PyTorch that is built with CUDA 13.
  public var comfyui: CUDAImage = CUDAImage(
    "docker.io/pytorch/pytorch:2.9.1-cuda13.0-cudnn9-runtime", .cuda13, notOn: beforeTuring, onlyFor: .amd64)
  /// Ollama's server.
  public var ollama: CUDAImage = CUDAImage("docker.io/ollama/ollama:0.40.18", .driver550, notOn: pascal)
  /// LLaMA-Factory, whose PyTorch 2.6 is older than NVIDIA's Blackwell.
  public var llamafactory: CUDAImage = CUDAImage(
    "docker.io/hiyouga/llamafactory:0.9.5", .driver550, notOn: pascal + blackwell, onlyFor: .amd64)

  /// The generations of PyTorch on PyPI, the newest first. The constraints name CUDA's packages instead of PyTorch, so
  /// that a newer PyTorch for an older CUDA can still come from another index. torchaudio 2.11.0 and torchcodec 0.11
  /// need CUDA 13 without saying so.
  public var torchBuilds = [
    TorchBuild(since: [2, 11], cuda: [13], driver: 580, notOn: beforeTuring, constraints: []),
    TorchBuild(
      since: [2, 8], cuda: [12, 8], driver: 525, notOn: pascal,
      constraints: ["cuda-toolkit<13", "torchaudio!=2.11.0", "torchcodec<0.11"]),
    TorchBuild(
      since: [2, 7], cuda: [12, 6], driver: 525, notOn: [],
      constraints: ["cuda-toolkit<12.8", "nvidia-cuda-runtime-cu12<12.8", "torchaudio!=2.11.0", "torchcodec<0.11"]),
  ]

  private static let pascal = ["P4", "P40", "P100", "1060", "1070", "1080"]
  private static let beforeTuring = pascal + ["V100"]
  private static let blackwell: [String] = ["B200", "B300", "GB200", "PRO", "5060", "5070", "5080", "5090"]

  /// The table of this version.
  public init() {}

  private var images: [CUDAImage] { StockImage.allCases.map { self[$0] } + [newestCuda] }

  /// The entry for an image; nil if the table does not have it.
  public func image(named name: String?) -> CUDAImage? {
    images.first { $0.name == name }
  }

  /// The newest PyTorch that runs in a lease; nil if none does. PyTorch refuses a CUDA compiler of another major version,
  /// so in a toolkit's image it has to match that too.
  ///
  /// - Parameter gpu: the name of the board, or the id of its class.
  public func torchBuild(driver: DriverVersion, gpu: String, image: String?) -> TorchBuild? {
    let toolkit = [cuda, newestCuda].first { $0.name == image }
    return torchBuilds.first { build in
      let matchesToolkit = toolkit.map { $0.needs.cuda.major == build.needs.cuda.major } ?? true
      return matchesToolkit && driver >= build.needs.driver && build.needs.supports(gpu: gpu)
    }
  }
}

extension SoftwareTable {
  /// Why an owner's table is refused.
  public struct Invalid: Error, CustomStringConvertible {
    /// What is wrong.
    public let description: String

    package init(description: String) { self.description = description }
  }

  /// The table with some of its entries replaced by those of a JSON object.
  public init(overriding json: [UInt8]) throws {
    func entries(_ bytes: [UInt8]) throws -> [String: Any] {
      guard let object = try? JSONSerialization.jsonObject(with: Data(bytes)) as? [String: Any] else {
        throw Invalid(description: "it is not a JSON object")
      }
      return object
    }
    self.init()
    var all = try entries(WorkerJSON.line(self))
    for (name, entry) in try entries(json).sorted(by: { $0.key < $1.key }) {
      guard let standard = all[name] else {
        let allowed = all.keys.sorted().joined(separator: ", ")
        throw Invalid(description: "it has the entry \"\(name.excerpt)\"; allowed: \(allowed)")
      }
      all[name] = entry
      do { self = try WorkerJSON.decode(from: JSONSerialization.data(withJSONObject: all)) } catch {
        let example = try JSONSerialization.data(
          withJSONObject: standard, options: [.fragmentsAllowed, .sortedKeys, .withoutEscapingSlashes])
        let form = String(decoding: example, as: UTF8.self)
        throw Invalid(description: "its entry \(name) must have the same fields and types as \(form)")
      }
    }
    for name in [defaultImage] + images.map(\.name) { try LeaseSetupDocument(image: name).check() }
  }
}
