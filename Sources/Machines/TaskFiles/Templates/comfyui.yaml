name: comfyui
tool:
  title: ComfyUI
  summary: Images and video from node graphs
resources:
  image_id: p2pnode:comfyui
  ports: 8188
service:
  readiness_probe: /system_stats
  as_localhost: true
# List your models here, and workspaces will download them again instead of saving them:
#
# downloads:
#   - url: https://example.org/model.safetensors
#     to: ComfyUI/models/checkpoints/
setup: |
  set -e
  command -v git > /dev/null || { apt-get update -qq && apt-get install -qq git libgl1 libglib2.0-0 > /dev/null; }
  mkdir -p ComfyUI
  cd ComfyUI
  # A download may have made the folder, and git clones only into an empty one.
  if [ ! -f main.py ]; then
    git init --quiet
    git fetch --depth 1 https://github.com/Comfy-Org/ComfyUI tag v0.45.1
    git checkout --quiet v0.45.1
  fi
  pip install -r requirements.txt -r manager_requirements.txt
  # Python's packages are outside of the workspace, so a new machine lacks those of the custom nodes.
  for list in custom_nodes/*/requirements.txt; do
    [ ! -f "$list" ] || pip install -r "$list" || echo "[$list could not be installed]"
  done
run: |
  cd ComfyUI
  python main.py --listen 127.0.0.1 --port 8188 --enable-manager
