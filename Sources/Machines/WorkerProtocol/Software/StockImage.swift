/// An image of the ``SoftwareTable`` that a task or a template can name, as in `p2pnode:pytorch`.
public enum StockImage: String, CaseIterable, Codable, Sendable {
  case pytorch, cuda, vllm, jupyter, comfyui, ollama, llamafactory
}

extension SoftwareTable {
  /// The entry of that name.
  public subscript(image: StockImage) -> CUDAImage {
    switch image {
    case .pytorch: pytorch
    case .cuda: cuda
    case .vllm: vllm
    case .jupyter: jupyter
    case .comfyui: comfyui
    case .ollama: ollama
    case .llamafactory: llamafactory
    }
  }
}
