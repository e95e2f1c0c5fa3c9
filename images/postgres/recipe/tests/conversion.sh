# pg_upgrade converts data of the older PostgreSQL in this image, and the newer one reads it.
set -eu
old=/usr/lib/postgresql/${MOULT_SOURCE_POSTGRES_BEFORE_VERSION%%.*}/bin
new=/usr/lib/postgresql/${MOULT_SOURCE_POSTGRES_VERSION%%.*}/bin
work=$(/usr/lib/moult/run-as postgres mktemp -d -p /var/tmp)
log=$(mktemp)
as_postgres() { /usr/lib/moult/run-as postgres env -C "$work" "$@" >>"$log" 2>&1; }
end() {
  code=$?
  [ "$code" = 0 ] || tail -n 20 "$log"
  for side in old new; do
    [ ! -e "$work/$side/postmaster.pid" ] || as_postgres "$new/pg_ctl" -D "$work/$side" -m immediate stop || :
  done
  rm -rf "$work" "$log"
  exit "$code"
}
trap end EXIT
start() { as_postgres "$1/pg_ctl" -w -D "$2" -o "-k $work -c listen_addresses=" start; }
ask() { /usr/lib/moult/run-as postgres /usr/bin/psql -X -q -At -v ON_ERROR_STOP=1 -h "$work" -d postgres -c "$1"; }
for side in old new; do
  [ "$side" = old ] && programs=$old || programs=$new
  as_postgres "$programs/initdb" -D "$side" -U postgres -E UTF8 --locale en_US.UTF-8 --data-checksums
done
start "$old" old
ask "create extension amcheck schema pg_catalog; create table words as select 'ä' as word; create index on words (word)"
as_postgres "$old/pg_ctl" -w -D old stop
as_postgres "$new/pg_upgrade" -b "$old" -B "$new" -d old -D new -U postgres --link
start "$new" new
found=$(ask "select word from words, bt_index_check('words_word_idx')")
[ "$found" = ä ] || { echo "the converted table has '$found'"; exit 1; }
