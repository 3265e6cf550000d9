"""The rule for which files are secrets. `SecretFile.swift` has the same rule, and the reasons for it."""

from __future__ import annotations

import re
from pathlib import Path

LOGIN_NAMES = {
    ".bash_history", ".boto", ".claude.json", ".envrc", ".git-credentials", ".modal.toml", ".netrc", ".npmrc",
    ".pgpass", ".pypirc", ".python_history", ".s3cfg", ".vault-token", ".zsh_history", "_netrc", "kaggle.json",
    "rclone.conf",
}  # fmt: skip
LOGIN_PATHS = [
    ".aws", ".azure", ".cache/huggingface/stored_tokens", ".cache/huggingface/token", ".claude/.credentials.json",
    ".codex/auth.json", ".config/gcloud", ".config/gh/hosts.yml", ".docker/config.json", ".gnupg",
    ".huggingface/token", ".kube/config", ".streamlit/secrets.toml",
]  # fmt: skip
SAMPLE_WORDS = {"dist", "example", "sample", "template"}
PACKAGE_FOLDERS = {"dist-packages", "node_modules", "site-packages"}
DOWNLOAD_FOLDERS = (".cache/", ".ollama/models/")
LARGEST_BYTES = 16_384
PRIVATE_KEY = re.compile(
    rb"\APuTTY-User-Key-File-|-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----(?:\s|\\[rn])[\s\S]{0,200}?[A-Za-z0-9+/]{40}"
)
LOGIN_IN_URL = re.compile(rb"https?://(?:[^/@\s]*:[^/@\s]+|[^/@\s]{30,})@")


def is_secret(path: Path, folder: Path) -> bool:
    """Whether a file within a folder that is uploaded stays at home."""
    relative = path.relative_to(folder)
    name = relative.as_posix()
    if not PACKAGE_FOLDERS.isdisjoint(relative.parts):
        return False
    is_login = path.name in LOGIN_NAMES or any(f"/{login}/" in f"/{name}/" for login in LOGIN_PATHS)
    if is_login or holds_variables(path.name):
        return True
    if name.startswith(DOWNLOAD_FOLDERS) or path.stat().st_size > LARGEST_BYTES:
        return False
    content = path.read_bytes()
    is_git_configuration = relative.parts[-2:] == (".git", "config")
    return bool(PRIVATE_KEY.search(content) or (is_git_configuration and LOGIN_IN_URL.search(content)))


def holds_variables(name: str) -> bool:
    lowercased = name.lower()
    words = re.findall(r"[^\W\d_]+", lowercased)
    is_named_so = lowercased.endswith(".env") or (lowercased.startswith(".env") and words[0] == "env")
    return is_named_so and SAMPLE_WORDS.isdisjoint(words)
