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
service:
  readiness_probe: /health
# vLLM exits unless a model's whole context fits, and a worker sells a GPU of which a tenth is in use.
run: >-
  vllm serve "${MODEL:?name one with: env MODEL=NAME}" --host 127.0.0.1 --port 8000
  --max-model-len auto --gpu-memory-utilization 0.9
