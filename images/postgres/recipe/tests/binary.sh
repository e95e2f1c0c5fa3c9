# The programs run, have their libraries, and are of the versions that the sources were pinned to.
set -eu
: "${MOULT_SOURCE_PSQL_VERSION:=$MOULT_SOURCE_POSTGRES_VERSION}"
expect() { # what, version, expected
  [ "$2" = "$3" ] || { echo "$1 is ${2:-of no known version}, expected $3"; exit 1; }
}
has() { # pinned version, programs
  pinned=$1
  programs=/usr/lib/postgresql/${pinned%%.*}/bin
  shift
  for name; do
    expect "$programs/$name" "$("$programs/$name" --version | sed -n 's/^[a-z_]* (PostgreSQL) \([0-9.]*\).*/\1/p')" "$pinned"
  done
  [ -f "$programs/../lib/amcheck.so" ] || { echo "PostgreSQL $pinned has no amcheck: the order of indexes could not be checked"; exit 1; }
}
server='postgres initdb pg_controldata pg_rewind pg_upgrade'
client='psql pg_basebackup pg_dump vacuumdb'
# shellcheck disable=SC2086 # lists of names
has "$MOULT_SOURCE_POSTGRES_VERSION" $server
# shellcheck disable=SC2086
has "$MOULT_SOURCE_PSQL_VERSION" $client
if [ -n "${MOULT_SOURCE_POSTGRES_BEFORE_VERSION:-}" ]; then
  # shellcheck disable=SC2086
  has "$MOULT_SOURCE_POSTGRES_BEFORE_VERSION" $server
  # shellcheck disable=SC2086
  has "$MOULT_SOURCE_PSQL_BEFORE_VERSION" $client
fi
expect /usr/bin/psql "$(/usr/bin/psql --version | sed -n 's/^psql (PostgreSQL) \([0-9.]*\).*/\1/p')" "$MOULT_SOURCE_PSQL_VERSION"
expect Patroni "$(/usr/bin/patroni --version | sed -n 's/^patroni //p')" "$MOULT_SOURCE_PATRONI_VERSION"
/usr/bin/patronictl version >/dev/null
# Before the libraries of a file, ldd writes its name.
missing=$(find /usr/lib/postgresql -type f \( -path '*/bin/*' -o -name '*.so' \) -exec ldd {} + 2>/dev/null |
  awk '/^\// { file = $1 } /not found/ { print file, $0 }' | head -n 3)
[ -z "$missing" ] || { echo "a library is missing: $missing"; exit 1; }
