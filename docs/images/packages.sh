#!/bin/sh
# Prints the top-level folders and their imports as a Graphviz file. `make diagrams` draws it.
set -eu
cat <<'END'
digraph packages {
  rankdir=TB; bgcolor=white; pad=0.2; nodesep=0.25; ranksep=0.45;
  node [shape=box, style="rounded,filled", fontname="DejaVu Sans", fontsize=11, fontcolor="#0f172a", fillcolor="#f8fafc", color="#94a3b8", margin="0.16,0.08", penwidth=1.1];
  edge [color="#64748b", arrowsize=0.7];
END
go list -f '{{range .Imports}}{{$.ImportPath}} {{.}}
{{end}}' ./... | awk -v module="$(go list -m)/" '
  index($1, module) == 1 && index($2, module) == 1 {
    gsub(module, "")
    for (i = 1; i <= 2; i++) {
      sub("/.*", "", $i)
    }
    if ($1 != $2) printf "  \"%s\" -> \"%s\";\n", $1, $2
  }' | sort -u
echo '}'
