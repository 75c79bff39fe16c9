# shellcheck shell=bash
# For bash scripts that source this file to set `java`. The launchers do not use it.
source "$(dirname "${BASH_SOURCE[0]}")/../../raft-core/launcher/java.sh"
