#!/usr/bin/env bash
# Runs make once for each argument, such as "lint" or "test-simulation HISTORIES=100", and prints
# how long each step took. It runs all steps, and fails if any of them failed.
set -u
status=0 summary=
for step in "$@"; do
  echo "=== make $step"
  start=$SECONDS result=ok
  read -ra arguments <<<"$step"
  make --no-print-directory "${arguments[@]}" || { result=FAILED status=1; }
  line=$(printf '=== %-6s %5d s  make %s' "$result" $((SECONDS - start)) "$step")
  echo "$line"
  summary+=$line$'\n'
done
[ $# = 1 ] || printf '\n%s' "$summary"
exit $status
