# The settings a node lives by, read from what the image would run with.
set -eu
refuse() {
  echo "$1"
  exit 1
}
script=/usr/lib/moult/postgres-configure
grep -q 'synchronous_mode: true, synchronous_mode_strict: true, synchronous_node_count: 2' "$script" || refuse 'acknowledged commits could be lost'
if grep -qE '"host(nossl)? ' "$script"; then refuse 'PostgreSQL would talk to others without TLS'; fi
grep -q '"data-checksums"' "$script" || refuse 'damaged pages would go unseen'
grep -q 'max_slot_wal_keep_size: ' /usr/lib/moult/postgres-data.sh || refuse 'the log for a member that is away could fill the volume'
grep -q '"auto-compaction-mode": "periodic"' /usr/lib/moult/etcd-of-postgres || refuse 'the store of etcd would be full after some months'
locale -a | grep -qix 'en_US.utf8' || refuse 'there is no locale en_US.UTF-8, which indexes are sorted by'
[ "$(id -u postgres):$(id -g postgres)" = 878:878 ] || refuse "the user postgres has the number $(id -u postgres): the data on the volume would belong to somebody else"
[ "$(id -u etcd):$(id -g etcd)" = 879:879 ] || refuse "the user etcd has the number $(id -u etcd): the data on the volume would belong to somebody else"
[ "$(systemctl show -p KillMode --value postgres.service)" = mixed ] || refuse 'PostgreSQL would be killed instead of ended by Patroni'
[ "$(systemctl show -p User --value postgres.service)" = postgres ] || refuse 'postgres.service does not run as postgres'
