# The site that `make docs` builds. Its navigation is docs/README.md: see hooks.py.
site_name: Meshwright
docs_dir: ../../docs
exclude_docs: |
  /design/
  *.go
  *.dot
  *.sh
hooks: [hooks.py]
theme:
  name: material
  font: false # the site loads nothing from other hosts
  features: [content.code.copy, navigation.sections, navigation.footer, search.highlight]
  palette:
    - { media: "(prefers-color-scheme: light)", scheme: default }
    - { media: "(prefers-color-scheme: dark)", scheme: slate }
markdown_extensions:
  - pymdownx.superfences
  - toc: { permalink: true, toc_depth: 3 }
validation: { anchors: warn, omitted_files: warn }
