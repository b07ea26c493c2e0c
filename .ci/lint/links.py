"""Checks the links of all Markdown files, and the pages that sources and messages name. Uses no network."""

import re
import sys
from collections import Counter
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from urllib.parse import unquote, urlsplit

from markdown_it import MarkdownIt
from markdown_it.token import Token

import tree

MARKDOWN = MarkdownIt("commonmark").enable("table")
HTML_LINK = re.compile(r"""\b(?:href|src)=["']([^"']+)""")
HTML_ANCHOR = re.compile(r"""\b(?:id|name)=["']([^"']+)""")
# A page in plain text, by its path from the top of the tree. Capitals, as in docs/NAME.md, mark a placeholder.
NAMED_PAGE = re.compile(r"(?<![\w-])(docs/(?:[a-z0-9-]+/)*(?:[a-z0-9.-]+|README)\.md)(?:#([\w-]*\w))?", re.ASCII)
URL = re.compile(r"\w+://\S+")


@cache
def tokens(page: Path) -> list[tuple[int, Token]]:
    """Inline tokens follow their block, and each has the number of its line."""
    found, line = [], 1
    for block in MARKDOWN.parse(tree.text(page)):
        line = block.map[0] + 1 if block.map else line
        found.append((line, block))
        for child in block.children or []:
            line += child.type in ("softbreak", "hardbreak")
            found.append((line, child))
    return found


@cache
def anchors(page: Path) -> set[str]:
    """As GitHub makes them: lower case, no punctuation, hyphens for spaces, and a number for a repeated heading."""
    found: set[str] = set()
    seen: Counter[str] = Counter()
    is_heading = False
    for _, token in tokens(page):
        if is_heading:
            words = "".join(child.content for child in token.children or [] if child.type in ("text", "code_inline"))
            slug = re.sub(r"[^\w\- ]", "", words.lower()).replace(" ", "-")
            found.add(f"{slug}-{seen[slug]}" if seen[slug] else slug)
            seen[slug] += 1
        elif token.type.startswith("html"):
            found.update(HTML_ANCHOR.findall(token.content))
        is_heading = token.type == "heading_open"
    return found


def links(page: Path) -> Iterator[tuple[int, str]]:
    for line, token in tokens(page):
        if token.type in ("link_open", "image"):
            yield line, str(token.attrs.get("href", token.attrs.get("src")))
        elif token.type.startswith("html"):
            yield from ((line, link) for link in HTML_LINK.findall(token.content))


def fault(root: Path, target: Path, anchor: str) -> str | None:
    target = target.resolve()
    if not target.is_relative_to(root):
        return "it is outside the project"
    if not target.exists():
        return "there is no such file"
    page = target / "README.md" if target.is_dir() else target
    if anchor and page.suffix == ".md" and not (page.exists() and anchor in anchors(page)):
        return "the page has no such heading"
    return None


def references(root: Path, path: Path) -> Iterator[tuple[int, str, Path, str]]:
    """Each as its line, its text, the file that it means, and the anchor."""
    if path.suffix == ".md":
        for line, link in links(path):
            url = urlsplit(link)
            if not url.scheme and not url.netloc:
                folder = root if url.path.startswith("/") else path.parent
                target = folder / unquote(url.path).lstrip("/") if url.path else path
                yield line, unquote(link), target, unquote(url.fragment)
    for line, text in enumerate(tree.text(path).splitlines(), 1):
        if ".md" in text:
            prose = re.sub(r"\]\([^)]*\)", "", text) if path.suffix == ".md" else text
            for named in NAMED_PAGE.finditer(URL.sub("", prose)):
                yield line, named[0], root / named[1], named[2] or ""


def check(root: Path) -> tuple[int, list[str]]:
    """The number of references, and a message for each broken one."""
    count, broken = 0, []
    for path in tree.files(root):
        for line, text, target, anchor in references(root, path):
            count += 1
            if why := fault(root, target, anchor):
                broken.append(f"{path.relative_to(root)}:{line}: {text}: {why}")
    return count, broken


def main() -> int:
    count, broken = check(tree.ROOT)
    print(*broken, f"links: {count} checked, {len(broken)} broken", sep="\n")
    return 1 if broken or not count else 0


if __name__ == "__main__":
    sys.exit(main())
