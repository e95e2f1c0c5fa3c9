# Sourced by convert-data: indexes on text that ICU sorts. Each major version of PostgreSQL has an ICU of its own, which may sort in another order:
# https://www.postgresql.org/docs/current/collation.html#COLLATION-MANAGING

# Of an index `i` with the class `c`.
sorted_by_icu="i.indisvalid and c.relkind = 'i' and c.relpersistence <> 't' and exists (
  select from pg_collation l join pg_database d on d.datname = current_database()
  where l.oid = any (i.indcollation::oid[]) and (l.collprovider = 'i' or l.collprovider = 'd' and d.datlocprovider = 'i'))"

in_each_database() { # what to do there
  databases=$(query 'select datname from pg_database where datallowconn') || exit 1
  printf '%s\n' "$databases" | while IFS= read -r database; do
    # A database's owner can set its search_path, and so replace a function that the superuser calls.
    as_postgres env PGDATABASE="$database" \
      PGOPTIONS='-c search_path=pg_catalog -c statement_timeout=0 -c lock_timeout=0 -c default_transaction_read_only=off' \
      psql -X -A -t -q -v ON_ERROR_STOP=1 -h "$run" -U postgres -c "$1" </dev/null || exit 1
  done
}

megabytes_sorted_by_icu() {
  sizes=$(in_each_database "select pg_relation_size(c.oid) from pg_index i join pg_class c on c.oid = i.indexrelid where $sorted_by_icu") || exit 1
  printf '%s' "$sizes" | awk '{ sum += $1 } END { if (NR > 0) print int(sum / 1048576) + 1 }'
}

# pg_upgrade creates the built-in ICU collations again, as if the new ICU had sorted all indexes. Restoring their old versions afterwards makes
# rebuild-indexes rebuild them. https://www.postgresql.org/docs/current/sql-altercollation.html
keep_collation_versions() {
  statements=$(in_each_database "select format('\connect %I', current_database())
    union all select 'begin; set local search_path = pg_catalog;'
    union all select format('update pg_collation set collversion = %1\$L where collname = %2\$L and collprovider = %3\$L and collversion <> %1\$L;',
      collversion, collname, collprovider) from pg_collation where collprovider = 'i' and collnamespace = 'pg_catalog'::regnamespace
    union all select 'commit;'")
  printf '%s\n' "$statements" | write_file "$data/upgrade/collations.sql"
}

# Only what is out of order is built anew: to read an index takes less time than to sort it. Other indexes than btrees tell nothing of their order.
# The functions of an index may rely on the schema public. PostgreSQL runs them as the table's owner.
# Safety rule: amcheck is used only from pg_catalog, because such a function could replace it in another schema.
mend_order="do \$\$
declare one record;
  with_public text := 'set local search_path = pg_catalog, public; %s; set local search_path = pg_catalog';
begin
  for one in select c.oid, format('%I.%I', n.nspname, c.relname) as name,
      m.amname = 'btree' and to_regprocedure('pg_catalog.bt_index_parent_check(regclass)') is not null as tells
    from pg_index i join pg_class c on c.oid = i.indexrelid join pg_namespace n on n.oid = c.relnamespace join pg_am m on m.oid = c.relam
    where $sorted_by_icu
  loop
    if one.tells then
      begin
        execute format(with_public, format('select pg_catalog.bt_index_parent_check(%s::regclass)', one.oid));
        continue;
      exception when index_corrupted then null;
      end;
    end if;
    execute format(with_public, 'reindex index ' || one.name);
    raise notice 'rebuilt %', one.name;
  end loop;
end \$\$"

# Safety rule: an index in another order misses rows, and a unique one accepts duplicates, so it is rebuilt before clients can write. That
# starts the new PostgreSQL, which changes files that the old data shares. From here on, a rollback must copy another member's data.
mend_order_of() { # major, the one before
  as_postgres rm -f "$data/$2/global/pg_control.old"
  sync -f "$data"
  # All WAL is kept, because the successor repeats these changes from it.
  as_postgres "$(programs_of "$1")/pg_ctl" -D "$data/$1" -w -t 300 -l "$run/order.log" \
    -o "-c listen_addresses= -c unix_socket_directories=$run -c maintenance_work_mem=256MB -c wal_keep_size=1000TB" start >/dev/null ||
    die "PostgreSQL $1 does not start: $(as_postgres cat "$run/order.log" | failure_in)"
  mended=no
  if output=$(in_each_database "$mend_order" 2>&1); then mended=yes; fi
  as_postgres "$(programs_of "$1")/pg_ctl" -D "$data/$1" -m fast -w -t 300 stop >/dev/null
  [ "$mended" = yes ] || die "indexes that ICU sorts cannot be checked: $(printf '%s\n' "$output" | sed -n 's/^ERROR: *//p' | head -n 1)"
  rebuilt=$(printf '%s\n' "$output" | sed -n 's/^NOTICE: *rebuilt //p' | paste -s -d , -)
  [ -z "$rebuilt" ] || tell "the ICU of PostgreSQL $1 sorts text in another order, so these indexes were rebuilt: $rebuilt"
}
