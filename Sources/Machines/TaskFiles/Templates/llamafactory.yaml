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
run: |
  cd LLaMA-Factory
  llamafactory-cli webui
