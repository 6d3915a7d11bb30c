"""Prepares the manual for the generator of the site.

The site consists of docs/README.md, which is also its navigation, and of all that can be reached from there by links.
The pages are written for GitHub, so this also adapts them to the stricter Markdown of the generator.
"""

import argparse
import json
import os
import re
import shutil
import zipfile
from collections.abc import Iterator
from pathlib import Path

INDEX = Path("docs/README.md")
IMAGES = {".png", ".svg"}
LINK = re.compile(r"\]\(([^)#\s]+)(#[^)\s]*)?\)")
FENCE = re.compile(r"( *)```(\w*)")
ITEM = re.compile(r" *(-|\d+\.) ")
NOT_SEARCHED = "---\nsearch:\n  exclude: true\n---\n"
LANGUAGES = {".conf": "text", ".proto": "protobuf", ".mjs": "js"}

Navigation = list[dict[str, "str | Navigation"]]


class Site:
    """Collects the pages. Sources are paths from the root of the checkout."""

    def __init__(self, root: Path, pages: Path) -> None:
        self.root = root
        self.pages = pages
        self.places: dict[Path, Path] = {}

    def add(self, source: Path) -> Path:
        """Adds a file or folder with all that it links to, and returns its path in the site."""
        if (self.root / source / "README.md").is_file():
            source /= "README.md"
        if source not in self.places:
            place = self.places[source] = self.place_of(source)
            (self.pages / place).parent.mkdir(parents=True, exist_ok=True)
            if source.suffix in IMAGES:
                shutil.copyfile(self.root / source, self.pages / place)
            else:
                (self.pages / place).write_text(self.page_of(source, place), encoding="utf-8")
        return self.places[source]

    def place_of(self, source: Path) -> Path:
        if source == Path("README.md"):
            return Path("overview.md")
        place = source.relative_to("docs") if source.is_relative_to("docs") else source
        if (self.root / source).is_dir():
            return place / "index.md"
        if source.name == "README.md":
            return place.with_name("index.md")
        return place if source.suffix in IMAGES | {".md"} else place.with_name(place.name + ".md")

    def page_of(self, source: Path, place: Path) -> str:
        file = self.root / source
        if file.is_dir():
            items = "".join(f"- [{title_of(each)}]({each.name})\n" for each in sorted(file.iterdir()))
            return NOT_SEARCHED + self.convert(f"# {source.name.capitalize()}\n\n{items}", source, place)
        text = file.read_text(encoding="utf-8")
        if source.suffix != ".md":
            language = LANGUAGES.get(source.suffix, source.suffix.removeprefix("."))
            return f"{NOT_SEARCHED}# {source.name}\n\n`{source.as_posix()}`\n\n````{language}\n{text.rstrip()}\n````\n"
        # The decisions would crowd the pages for users out of the results.
        head = NOT_SEARCHED if source.parent.name == "decisions" else ""
        page = head + self.convert(text, source.parent, place)
        if "```mermaid" in text:
            script = link(place.parent, Path("assets/mermaid/mermaid.min.js"))
            page += f'\n<script src="{script}"></script>\n'
        return page

    def convert(self, text: str, folder: Path, place: Path) -> str:
        def relink(match: re.Match[str]) -> str:
            if ":" in match[1]:
                return match[0]
            target = self.add(Path(os.path.normpath(folder / match[1])))
            return f"]({link(place.parent, target)}{match[2] or ''})"

        return "".join(f"{line if is_code else LINK.sub(relink, line)}\n" for line, is_code in strict_lines(text))

    def navigation(self) -> Navigation:
        """Returns a section for each heading of the index, with the first link of each item."""
        tabs: Navigation = [{"Contents": self.add(INDEX).as_posix()}]
        tab: Navigation = []
        section = tab
        for line in (self.root / INDEX).read_text(encoding="utf-8").splitlines():
            if line.startswith("## "):
                section = tab = []
                tabs.append({line[3:]: tab})
            elif line.startswith("### "):
                section = []
                tab.append({line[4:]: section})
            elif item := re.match(r"- \[(.+?)\]\(([^)#]+)\)", line):
                section.append({item[1]: self.add(Path(os.path.normpath(INDEX.parent / item[2]))).as_posix()})
        return tabs


def strict_lines(text: str) -> Iterator[tuple[str, bool]]:
    """Yields each line, and whether it is code.

    Unlike GitHub, the generator needs a blank line before a list or table, four spaces for the content of an item, and no label
    after the language of a code block.
    """
    is_code = is_list = False
    previous = padding = ""
    for line in text.splitlines():
        fence = FENCE.match(line)
        if is_code:
            is_code = not fence
            yield padding + line, True
        elif line.strip():
            indent = len(line) - len(line.lstrip())
            begins_list = not is_list and bool(ITEM.match(line))
            begins_table = line.lstrip().startswith("|") and not previous.lstrip().startswith("|")
            if previous and (begins_list or begins_table):
                yield "", False
            is_list = begins_list or (is_list and (indent > 0 or bool(ITEM.match(line)) or bool(previous) and line[0] != "#"))
            padding = " " * (-indent % 4) if is_list else ""
            is_code = bool(fence)
            yield padding + (fence[0] if fence else line), is_code
        else:
            yield "", False
        previous = line.strip()


def link(folder: Path, target: Path) -> str:
    return Path(os.path.relpath(target, folder)).as_posix()


def title_of(file: Path) -> str:
    if file.suffix != ".md":
        return file.name
    return file.read_text(encoding="utf-8").partition("\n")[0].removeprefix("# ")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("root", type=Path, help="the checkout")
    parser.add_argument("work", type=Path, help="an empty folder, which receives pages/ and mkdocs.yml")
    parser.add_argument("--javadoc", type=Path, help="the jar with the client's Javadoc")
    arguments = parser.parse_args()

    pages = arguments.work / "pages"
    navigation = Site(arguments.root, pages).navigation()
    if arguments.javadoc:
        with zipfile.ZipFile(arguments.javadoc) as jar:
            # The generator would take the licences in legal/ for pages.
            for entry in jar.infolist():
                entry.filename = re.sub(r"\.md$", ".txt", entry.filename)
                jar.extract(entry, pages / "javadoc")
        navigation.append({"Javadoc": "javadoc/index.html"})
    settings = Path(__file__).with_name("site.yml").read_text(encoding="utf-8")
    (arguments.work / "mkdocs.yml").write_text(f"{settings}nav: {json.dumps(navigation)}\n", encoding="utf-8")


if __name__ == "__main__":
    main()
