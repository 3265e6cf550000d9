# In this folder: p2pnode launch --for 5m task.yaml
name: rings

resources:
  accelerators: {RTX4090:1, H100:1}

workdir: .

envs:
  EPOCHS: 100

setup: python3 --version

run: |
  nvidia-smi -L
  python3 train.py "$EPOCHS"
