name: pytorch
tool:
  title: PyTorch
  summary: A shell with PyTorch and compilers
resources:
  image_id: p2pnode:pytorch
