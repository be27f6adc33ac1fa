#!/usr/bin/env bash
# Installs the packages of those programs that the PATH lacks.
#
#   install.sh apt PROGRAM[=PACKAGE]...
#   install.sh conda PREFIX PROGRAM=PACKAGE[=VERSION]...
#
# With micromamba, the pinned version is installed even if the PATH has another one.
# A PROGRAM may also be the absolute path of a file. The packages are Debian's or conda-forge's.
set -euo pipefail
source=$1
shift
if [ "$source" = conda ]; then
  prefix=$1
  shift
fi

programs=() packages=()
for item in "$@"; do
  program=${item%%=*}
  if [ "$source" = conda ] && command -v micromamba >/dev/null; then program=$prefix/bin/$program; fi
  if ! command -v "$program" >/dev/null && [[ $program != /* || ! -e $program ]]; then
    programs+=("$program") packages+=("${item#*=}")
  fi
done
[ ${#programs[@]} -gt 0 ] || exit 0

if [ "$source" = apt ] && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends -o Acquire::Retries=3 "${packages[@]}" >/dev/null
elif [ "$source" = conda ] && command -v micromamba >/dev/null; then
  if [ -d "$prefix" ]; then action=install; else action=create; fi
  micromamba $action --quiet --yes --prefix "$prefix" --channel conda-forge "${packages[@]}"
else
  echo "The tests need these, which this machine lacks: ${programs[*]}" >&2
  if [ "$source" = apt ]; then
    echo "On Debian, run this as root: apt-get install --no-install-recommends ${packages[*]}" >&2
  else
    echo "Put them on the PATH, or install micromamba, which gets them from conda-forge: ${packages[*]}" >&2
  fi
  exit 1
fi
