# PostgreSQL accepts the settings of the cluster definition. Patroni would drop an invalid one with only a warning.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
: >"$work/postgresql.conf"
jq -j 'to_entries[] | "-c\u0000\(.key)=\(.value)\u0000"' /usr/lib/moult/settings.json >"$work/arguments"
# With -C, PostgreSQL validates its parameters, prints one and exits.
xargs -0 -a "$work/arguments" "/usr/lib/postgresql/${MOULT_SOURCE_POSTGRES_VERSION%%.*}/bin/postgres" -C port -D "$work" >/dev/null ||
  { echo "PostgreSQL $MOULT_SOURCE_POSTGRES_VERSION rejects service.settings"; exit 1; }
