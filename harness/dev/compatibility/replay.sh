#!/usr/bin/env bash
# Runs the steps of a kit in the current directory, and prints "NAME: exit CODE" for each.
# Usage: replay.sh KIT PACKAGE REPOSITORY LOG_DIRECTORY
set -u
kit=$1
# Steps look in these two directories for the packages that their programs import.
package=$2
caller=$3
logs=$4

# Runs flatline.
f() {
  node "$package/dist/harness/app/cli/bin.js" "$@"
}

# Runs one step: t NAME COMMAND...
# Kits share default-steps.sh, so a step is left out if the kit expects nothing of it.
t() {
  local name=$1
  shift
  grep -q "^$name: exit " "$kit/expected.txt" || return 0
  "$@" >"$logs/$name" 2>&1 </dev/null
  echo "$name: exit $?"
}

if [ -f "$kit/steps" ]; then
  . "$kit/steps"
else
  . "$(dirname "$0")/default-steps.sh"
fi
exit 0
