# Every PostgreSQL of the image starts with Moult's parameters merged with service.settings, and can create service.extensions.
# Patroni would drop an invalid setting with only a warning.
set -eu
. /usr/lib/moult/postgres-data.sh
# Root's logs stay in the current folder, and PostgreSQL gets one inside it.
folder=$(mktemp -d -p /var/tmp)
chmod 711 "$folder"
cd "$folder"
work=$folder/postgres
install -d -m 700 -o postgres -g postgres "$work"
stop_server() { [ ! -e "$work/data/postmaster.pid" ] || as_postgres "$programs/pg_ctl" -D "$work/data" -m immediate stop >/dev/null; }
trap 'stop_server; rm -rf "$folder"' EXIT
refuse() { # what failed
  echo "PostgreSQL $version $1: $(sed -En 's/^.*(LOG|WARNING|ERROR|FATAL|error): +//p' log | grep -v '^database system\|^listening\|^starting' | head -n 2 | paste -sd ';')"
  exit 1
}
query() { as_postgres env PGOPTIONS="${2:-}" "$programs/psql" -X -q -h "$work" -d postgres -c "$1" >log 2>&1; } # statement, options

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -keyout key.pem -out certificate.pem 2>/dev/null
cat key.pem certificate.pem | write_file "$work/server.pem"
as_postgres chmod 600 "$work/server.pem"
generate_parameters "$work" "$work/server.pem" | jq '{ postgresql: { parameters: . } }' | write_file "$work/patroni.json"
[ ! -x /usr/lib/moult/apply-settings ] || /usr/lib/moult/apply-settings "$work/patroni.json"

# The 15.20 that 17.12 includes by default is skipped, because a cluster of 17 need not have its libraries for 15.
for version in "$MOULT_SOURCE_POSTGRES_VERSION" ${MOULT_PARAMETER_UPGRADE_FROM:+"$MOULT_SOURCE_POSTGRES_BEFORE_VERSION"}; do
  programs=/usr/lib/postgresql/${version%%.*}/bin
  as_postgres "$programs/initdb" -D "$work/data" -E UTF8 --locale en_US.UTF-8 --no-sync >log 2>&1 || refuse 'cannot create a cluster'
  as_postgres jq -r --arg quote "'" '.postgresql.parameters | to_entries[]
    | .key + " = " + $quote + (.value | tostring | gsub("(?<c>[\\\\" + $quote + "])"; .c + .c) | gsub("\n"; "\\n")) + $quote' "$work/patroni.json" >merged.conf
  # Until the data is converted, Patroni omits the settings that only the newer version has.
  "$programs/postgres" --describe-config | cut -f 1 |
    awk -v version="v$version" -v main="v$MOULT_SOURCE_POSTGRES_VERSION" \
      'NR == FNR { known[tolower($1)]; next } version == main || $1 in known || $1 ~ /[.]/' - merged.conf |
    as_postgres tee -a "$work/data/postgresql.conf" >/dev/null
  # This validates the values and loads the preloaded libraries, without allocating memory. The options replace clusterSettings.
  options='-c wal_level=logical -c max_connections=200'
  # shellcheck disable=SC2086 # a list of options
  as_postgres "$programs/postgres" -C shared_memory_size -D "$work/data" $options >log 2>&1 || refuse 'rejects service.settings'
  # The test instance has less memory than a node, and neither a data volume nor an archive.
  as_postgres "$programs/pg_ctl" -w -D "$work/data" start -o "$options -c listen_addresses= -c shared_buffers=32MB -c huge_pages=off \
    -c archive_mode=off -c logging_collector=off -c log_destination=stderr -c log_min_messages=warning" >server.log 2>&1 ||
    { cp server.log log; refuse 'does not start with service.settings'; }
  # An invalid setting of a library is only a warning.
  if grep 'WARNING: .*parameter' server.log >log; then refuse 'rejects service.settings'; fi
  query 'select' || refuse 'accepts no session with service.settings'
  for extension in ${MOULT_SOURCE_PGVECTOR_VERSION:+vector} ${MOULT_SOURCE_POSTGIS_VERSION:+postgis}; do
    query "create extension $extension schema public" '-c statement_timeout=0' || refuse "cannot create the extension $extension"
  done
  stop_server
  as_postgres rm -rf "$work/data"
done
