name: vllm
tool:
  title: vLLM
  summary: OpenAI's API for the Hugging Face model in MODEL
  path: /v1
resources:
  image_id: p2pnode:vllm
  ports: 8000
envs:
  MODEL: null
  # Further options of `vllm serve`. Of two with one name, it takes the last.
  EXTRA_ARGS: ""
service:
  readiness_probe: /health
# vLLM exits unless a model's whole context fits, and a worker sells a GPU of which a tenth is in use.
# Hybrid models need a block of cache for each sequence. The attention heads divide by a power of two, so any other
# factor of the number of GPUs goes to the layers.
run: |-
  gpus=${SKYPILOT_NUM_GPUS_PER_NODE:-$(nvidia-smi -L | grep -c '^GPU')}
  gpus=$((gpus > 0 ? gpus : 1))
  tensor=$((gpus & -gpus))
  eval "set -- $EXTRA_ARGS"
  vllm serve "${MODEL:?name one with: env MODEL=NAME}" --host 127.0.0.1 --port 8000 \
    --max-model-len auto --gpu-memory-utilization 0.9 --max-num-seqs 64 \
    --tensor-parallel-size $tensor --pipeline-parallel-size $((gpus / tensor)) "$@"
