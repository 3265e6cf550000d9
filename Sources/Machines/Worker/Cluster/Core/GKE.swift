/// How Google Kubernetes Engine describes a machine's GPUs, and where it puts their driver.
enum GKE {
  static let acceleratorLabel = "cloud.google.com/gke-accelerator"
  /// Set on a machine with time sharing, MPS or MIG.
  static let sharingLabels = ["cloud.google.com/gke-gpu-sharing-strategy", "cloud.google.com/gke-gpu-partition-size"]
  /// Its device plug-in mounts the driver here, and adds it to no search path.
  static let driverFolder = "/usr/local/nvidia"

  /// What the driver reports for each value of ``acceleratorLabel``.
  static let accelerators: [String: (name: String, memoryMiB: Int64)] = [
    "nvidia-b200": ("NVIDIA B200", 183_359),
    "nvidia-h200-141gb": ("NVIDIA H200", 143_771),
    "nvidia-h100-80gb": ("NVIDIA H100 80GB HBM3", 81_559),
    "nvidia-h100-mega-80gb": ("NVIDIA H100 80GB HBM3", 81_559),
    "nvidia-a100-80gb": ("NVIDIA A100-SXM4-80GB", 81_920),
    "nvidia-tesla-a100": ("NVIDIA A100-SXM4-40GB", 40_960),
    "nvidia-rtx-pro-6000": ("NVIDIA RTX PRO 6000 Blackwell Server Edition", 97_887),
    "nvidia-l4": ("NVIDIA L4", 23_034),
    "nvidia-tesla-t4": ("Tesla T4", 15_360),
    "nvidia-tesla-v100": ("Tesla V100-SXM2-16GB", 16_384),
  ]
}
