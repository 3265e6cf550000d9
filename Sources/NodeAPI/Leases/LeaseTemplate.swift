/// An image and a start command for a usual purpose, under a short name. Servers listen on the container's loopback
/// address, which only the renter's ssh reaches.
enum LeaseTemplate: String, CaseIterable {
  case pytorch, cuda, vllm, jupyter

  var image: String {
    switch self {
    case .pytorch: "docker.io/pytorch/pytorch:2.7.1-cuda12.8-cudnn9-runtime"
    case .cuda: "docker.io/nvidia/cuda:12.8.1-devel-ubuntu24.04"
    case .vllm: "docker.io/vllm/vllm-openai:latest"
    case .jupyter: "quay.io/jupyter/pytorch-notebook:cuda12-latest"
    }
  }

  var command: String? {
    switch self {
    case .pytorch, .cuda: nil
    case .vllm: #"vllm serve "${MODEL:?name one with: env MODEL=NAME}" --host 127.0.0.1 --port 8000"#
    case .jupyter: "jupyter lab --allow-root --no-browser --ip 127.0.0.1 --port 8888"
    }
  }
}
