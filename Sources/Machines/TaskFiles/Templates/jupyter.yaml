name: jupyter
tool:
  title: JupyterLab
  summary: Notebooks with PyTorch
  path: /lab
  token_variable: JUPYTER_TOKEN
resources:
  image_id: p2pnode:jupyter
  ports: 8888
# With the trash, a deleted model would keep its space on the disk.
run: >-
  jupyter lab --allow-root --no-browser --ip 127.0.0.1 --port 8888
  --FileContentsManager.delete_to_trash False
