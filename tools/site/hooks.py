"""Adapts the pages, which are written for GitHub, to MkDocs. See https://www.mkdocs.org/user-guide/configuration/#hooks."""

import pathlib
import posixpath
import re

SOURCE = "https://github.com/meshwright/meshwright/blob/main/"


def on_config(config):
    """Takes the navigation from the headings and lists of the index page."""
    index = pathlib.Path(config.docs_dir, "README.md").read_text()
    config.nav = [{"Overview": "README.md"}]
    for section in index.split("\n## ")[1:]:
        pages = re.findall(r"^- \[(.+?)\]\((.+?\.md)\)", section, re.MULTILINE)
        config.nav.append({section.splitlines()[0]: [{title: file} for title, file in pages]})


def on_page_markdown(markdown, page, **_):
    """Removes the comments for the tests, and points the links that leave the site to the source."""

    def relink(match):
        target = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page.file.src_uri), match[1]))
        is_in_site = target.startswith("docs/") and not target.startswith("docs/design/")
        return match[0] if is_in_site else f"]({SOURCE}{target})"

    markdown = re.sub(r"^ *<!--.*?-->\n", "", markdown, flags=re.MULTILINE | re.DOTALL)
    # Python-Markdown needs four spaces to continue a numbered item, where GitHub needs three.
    markdown = re.sub(r"^\d\. .*\n(?:   .*\n|\n)+", lambda item: item[0].replace("\n   ", "\n    "), markdown, flags=re.MULTILINE)
    return re.sub(r"\]\(([^#):\s][^):\s]*)\)", relink, markdown)
