name: llamafactory
tool:
  title: LLaMA-Factory
  summary: Fine-tuning of language models, in a browser
resources:
  image_id: p2pnode:llamafactory
  ports: 7860
envs:
  GRADIO_SERVER_NAME: 127.0.0.1
  GRADIO_SERVER_PORT: "7860"
# It looks for datasets in its working directory, and writes the trained models to `saves` there.
setup: |
  mkdir -p LLaMA-Factory
  [ -d LLaMA-Factory/data ] || cp -r /app/data LLaMA-Factory/
  # QLoRA needs this. Without its dependencies, it cannot replace the image's PyTorch.
  pip install --quiet --no-deps bitsandbytes==0.51.0 || echo "[4 and 8 bits will not work]"
  # The page reads a trainer's errors only while its tab is open, and a trainer stops once that pipe is full.
  mkdir -p /tmp/launcher
  cat > /tmp/launcher/llamafactory-cli << 'END'
  #!/bin/sh
  errors=$(mktemp)
  PATH=${PATH#/tmp/launcher:} llamafactory-cli "$@" 2> "$errors"
  status=$?
  tail -c 16000 "$errors" >&2
  exit $status
  END
  chmod +x /tmp/launcher/llamafactory-cli
run: |
  cd LLaMA-Factory
  program=$(command -v llamafactory-cli)
  PATH=/tmp/launcher:$PATH "$program" webui
