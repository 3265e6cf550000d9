name: ollama
tool:
  title: Ollama
  summary: Ollama's and OpenAI's APIs, with the model in MODEL
resources:
  image_id: p2pnode:ollama
  ports: 11434
envs:
  MODEL: ""
  OLLAMA_HOST: 127.0.0.1:11434
  # Nothing else needs the GPU, so a model stays loaded.
  OLLAMA_KEEP_ALIVE: "-1"
service:
  readiness_probe: /api/version
  as_localhost: true
# With curl, a workspace asks the registry which weights it need not save.
# Pulling needs a server. This one has another port, so that nobody gets an answer before the model is there.
setup: |
  command -v curl > /dev/null || { apt-get update -qq && apt-get install -qq curl; } > /dev/null 2>&1
  [ -n "$MODEL" ] || exit 0
  export OLLAMA_HOST=127.0.0.1:11435
  ollama serve > /tmp/ollama-setup.log 2>&1 &
  server=$!
  trap 'kill $server 2> /dev/null; wait $server' EXIT
  until ollama list > /dev/null 2>&1; do
    kill -0 $server 2> /dev/null || { cat /tmp/ollama-setup.log; exit 1; }
    sleep 0.2
  done
  ollama show "$MODEL" > /dev/null 2>&1 || ollama pull "$MODEL"
run: ollama serve
