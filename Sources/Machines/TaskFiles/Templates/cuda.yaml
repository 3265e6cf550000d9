name: cuda
tool:
  title: CUDA toolkit
  summary: A shell with CUDA's compiler
resources:
  image_id: p2pnode:cuda
