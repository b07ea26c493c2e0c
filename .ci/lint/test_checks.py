"""The link check finds planted faults, and the linters get the right files."""

import tempfile
import unittest
from pathlib import Path

import links
import lint

# In two parts, or the link check would look for the pages of these tests in the project.
DOCS = "docs" + "/"


class Checks(unittest.TestCase):
    def tree(self, files: dict[str, str]) -> Path:
        root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for name, content in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(content, encoding="utf-8")
        return root

    def test_sound_links_pass(self) -> None:
        page = "# `hearth init`, then?\n## 快速开始\n## Same\n## Same\n<a id='own'></a>\n\n`[code](gone.md)`\n"
        anchors = ["hearth-init-then", "快速开始", "same-1", "own"]
        readme = "".join(f"[x]({DOCS}a.md#{anchor})\n" for anchor in anchors) + "[x](https://example.com/gone.md)"
        root = self.tree({"README.md": readme, f"{DOCS}a.md": page, "a.rs": f'"见{DOCS}a.md#same."'})
        self.assertEqual(links.check(root), (5, []))

    def test_each_kind_of_broken_link_is_named_with_its_line(self) -> None:
        lines = ["[x](gone.md)", "[x](#gone)", "![x](gone.png)", "<img src='gone.svg'>", "[x](../out.md)", "[x][r]"]
        readme = "\n".join(lines) + "\n\n[r]: a.rs/gone\n```sh\n# gone\n```\n"
        root = self.tree({"README.md": readme, "a.rs": f'\n"see {DOCS}run/gone.md"'})
        places = [message.split(": ")[0] for message in links.check(root)[1]]
        self.assertEqual(places, [f"README.md:{line}" for line in range(1, 7)] + ["a.rs:2"])

    def test_new_files_are_known_by_suffix_or_first_line(self) -> None:
        files = {"old.py": "", "a.test.ts": "", "b.py": "", "c": "#!/usr/bin/env python3", "d": "#!/bin/sh"}
        files |= {"e": "# shellcheck shell=bash", "f": "text", "node_modules/g.js": ""}
        expected = {"typescript": ["a.test.ts"], "python": ["b.py", "c"], "shell": ["d", "e"]}
        self.assertEqual(lint.new_files(self.tree(files), {"old.py"}), expected)
