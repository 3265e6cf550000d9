name: comfyui
tool:
  title: ComfyUI
  summary: Images and video from node graphs
  folders: [ComfyUI/models/checkpoints, ComfyUI/models/loras, ComfyUI/models/diffusion_models,
    ComfyUI/models/text_encoders, ComfyUI/models/vae, ComfyUI/models/controlnet, ComfyUI/models/clip_vision,
    ComfyUI/models/upscale_models, ComfyUI/models/embeddings]
resources:
  image_id: p2pnode:comfyui
  ports: 8188
service:
  readiness_probe: /system_stats
  as_localhost: true
setup: |
  set -e
  # Triton and many custom nodes need a compiler.
  if ! command -v git > /dev/null || ! command -v g++ > /dev/null; then
    apt-get update -qq
    apt-get install -qq build-essential curl git libgl1 libglib2.0-0 > /dev/null
  fi
  mkdir -p ComfyUI
  cd ComfyUI
  # A download may have made the folder, and git clones only into an empty one.
  if [ ! -f main.py ]; then
    git init --quiet
    # The manager updates ComfyUI from this remote and this branch.
    git config remote.origin.url https://github.com/Comfy-Org/ComfyUI
    git config remote.origin.fetch '+refs/heads/*:refs/remotes/origin/*'
    git config branch.master.remote origin
    git config branch.master.merge refs/heads/master
    git fetch --depth 1 origin tag v0.45.1
    git checkout --quiet -B master v0.45.1
  fi
  pip install -r requirements.txt -r manager_requirements.txt
  # Python's packages are outside of the workspace, so a new machine lacks those of the custom nodes.
  export COMFYUI_PATH="$PWD"
  for node in custom_nodes/*/; do
    installed=${TMPDIR:-/tmp}/installed-$(basename "$node")
    (
      cd "$node" || exit
      [ ! -f requirements.txt ] || pip install -r requirements.txt || exit
      [ ! -f install.py ] || [ -e "$installed" ] || { python install.py && touch "$installed"; }
    ) || echo "[$node could not be installed]"
  done
# Only the manager's older interface puts models on this machine. The newer one saves them on your computer.
run: |
  cd ComfyUI
  python main.py --listen 127.0.0.1 --port 8188 --enable-manager --enable-manager-legacy-ui
