# Sourced: what the guest's scripts must know of this service, and the questions that only it can answer. The certificates are those of the
# etcd beside it, for both.
# shellcheck disable=SC2034,SC2317 # read and called by the scripts that source this
. /usr/lib/moult/etcd.sh
service=postgres

# service_secrets DIRECTORY: what this node reads of the cluster's secrets. PostgreSQL's user is in etcd's group.
service_secrets() {
  own=$(required node) || return 1
  /usr/lib/moult/secrets "$1" etcd peer-ca client-ca "peer-$own" "server-$own" superuser-password replication-password api-password
}

postgres_runs() {
  for program in /usr/lib/postgresql/*/bin/postgres /usr/lib/postgresql/*/bin/psql /usr/bin/patroni; do "$program" --version || return 1; done
}

service_checks() {
  check 'etcd runs' etcd_runs
  check 'PostgreSQL and Patroni run' postgres_runs
  check 'the certificates fit' certificates_fit
}
