"""Runs the linters, formatters and type checker on the TypeScript, Python and shell files not listed in exempt.txt.

With --fix it formats those files and applies the safe corrections.
"""

import re
import subprocess
import sys
from pathlib import Path

import tree

EXEMPT = Path(__file__).with_name("exempt.txt")
BIOME = "node/console/node_modules/.bin/biome"
SUFFIXES = {
    "typescript": {".ts", ".tsx", ".mts", ".cts", ".js", ".jsx", ".mjs", ".cjs"},
    "python": {".py", ".pyi"},
    "shell": {".sh", ".bash"},
}
# A file that is only sourced has no #! line: it starts with `# shellcheck shell=bash`.
FIRST_LINES = {
    "python": re.compile(r"#!.*\bpython"),
    "shell": re.compile(r"#!.*\b(ba|da)?sh\b|# shellcheck shell="),
}


def language(path: Path) -> str | None:
    for name, suffixes in SUFFIXES.items():
        if path.suffix in suffixes:
            return name
    content = tree.text(path)
    return next((name for name, start in FIRST_LINES.items() if start.match(content)), None)


def new_files(root: Path, exempt: set[str]) -> dict[str, list[str]]:
    found: dict[str, list[str]] = {name: [] for name in SUFFIXES}
    for path in tree.files(root):
        name = str(path.relative_to(root))
        if name not in exempt and (kind := language(path)):
            found[kind].append(name)
    return found


def commands(fix: bool) -> dict[str, list[list[str]]]:
    python = [sys.executable, "-m"]
    return {
        "typescript": [[BIOME, "check", "--error-on-warnings", *(["--write"] if fix else [])]],
        "python": [
            [*python, "ruff", "format", "--config=.ci/lint/ruff.toml", *([] if fix else ["--diff"])],
            [*python, "ruff", "check", "--config=.ci/lint/ruff.toml", *(["--fix"] if fix else [])],
            [*python, "mypy", "--config-file=.ci/lint/mypy.ini"],
        ],
        "shell": [["shellcheck", "--external-sources", "--source-path=SCRIPTDIR"]],
    }


def main() -> int:
    if sys.argv[1:] not in ([], ["--fix"]):
        sys.exit(__doc__)
    files = new_files(tree.ROOT, set(EXEMPT.read_text(encoding="utf-8").splitlines()))
    failed = {
        kind
        for kind, programs in commands(fix=bool(sys.argv[1:])).items()
        for program in programs
        if files[kind] and subprocess.run([*program, *files[kind]], cwd=tree.ROOT, check=False).returncode
    }
    for kind, names in files.items():
        print(f"lint: {kind}: {len(names)} files, {'FAILED' if kind in failed else 'ok'}")
    if failed:
        print("lint: `make lint-fix` formats these files and applies the safe corrections")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
