"""nginx with the shipped configuration, in front of a team's node."""

import shutil
import socket
import subprocess
from pathlib import Path

import trustme
from market import REPOSITORY, wait_for


class Nginx:
    def __init__(self, data, folder):
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        authority = trustme.CA()
        self.authority = str(folder / "authority.pem")
        authority.cert_pem.write_to_path(self.authority)
        authority.issue_cert("localhost").private_key_and_cert_chain_pem.write_to_path(folder / "server.pem")
        site = (REPOSITORY / "Packaging/nginx/p2pnode.conf").read_text()
        site = site.replace("listen 443", f"listen 127.0.0.1:{self.port}")
        site = site.replace("http://127.0.0.1:8080", Path(data, "api.cookie").read_text().split()[0])
        for name in ("fullchain", "privkey"):
            site = site.replace(f"/etc/letsencrypt/live/gpus.example.org/{name}.pem", str(folder / "server.pem"))
        main = f"daemon off; master_process off; pid {folder}/pid; error_log {folder}/nginx.log; events {{}}"
        self.configuration = folder / "nginx.conf"
        self.configuration.write_text(f"{main}\nhttp {{ access_log {folder}/nginx.log;\n{site} }}")
        self.start()

    def start(self):
        self.process = subprocess.Popen([shutil.which("nginx") or "/usr/sbin/nginx", "-c", self.configuration])
        wait_for("nginx listens", self.listens)

    def listens(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def stop(self):
        self.process.kill()
        self.process.wait()
