# The image is nobody: no database, no password, no configuration of a node.
set -eu
found=$(find / -xdev \( -name PG_VERSION -o -name postgresql.conf -o -name .pgpass -o -path '/run/postgres/*' -o -path '/etc/patroni/*' \) \
  -not -path '/proc/*' -not -path '/sys/*' 2>/dev/null | head -n 3)
[ -z "$found" ] || { echo "left over from a node: $found"; exit 1; }
