"""The files of the project, found without git: the checks also run in an unpacked archive."""

import os
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Written by programs, or installed.
LEFT_OUT = {".git", ".tools", "target", "node_modules", "dist", "generated", "corpus", "artifacts", "__pycache__"}


def files(root: Path) -> Iterator[Path]:
    """Every source file below `root`, in a stable order."""
    for folder, folders, names in os.walk(root):
        folders[:] = sorted(set(folders) - LEFT_OUT)
        paths = (Path(folder, name) for name in sorted(set(names) - LEFT_OUT))
        yield from (path for path in paths if path.is_file())


def text(path: Path) -> str:
    """The content of a text file; empty for a binary one."""
    try:
        return path.read_text(encoding="utf-8")
    except UnicodeDecodeError:
        return ""
