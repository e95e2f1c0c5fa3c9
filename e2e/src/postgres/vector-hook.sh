# A hook of a rehearsal: stores vectors before the first node is replaced, and records what the members return then and at the end.
# It uses Docker, because only the rehearsal has the cluster's SSH key.
set -eu
here=$(dirname "$0")
event=$(cat)
query() { docker exec -i -u postgres -w / "$1" psql -X -q -At -v ON_ERROR_STOP=1 -h /run/postgres; }
list_members() {
  for machine in $(docker ps -q --filter "network=$(cat "$1/network")"); do
    if docker exec "$machine" test -S /run/postgres/.s.PGSQL.5432; then echo "$machine"; fi
  done
}
read_members() { for member in $(list_members "$1"); do query "$member" <"$here/read-vectors.sql"; done; }

case $(printf '%s' "$event" | jq -r '.intent + " " + .event') in
'upgrade before-node')
  [ ! -e "$1/before" ] || exit 0
  gateway=$(ip -j route get "$(printf '%s' "$event" | jq -r .node.address)" | jq -r '.[0].prefsrc')
  docker network ls -q | xargs docker network inspect |
    jq -r --arg gateway "$gateway" '.[] | select(any(.IPAM.Config[]?; .Gateway == $gateway)) | .Id' >"$1/network"
  [ -s "$1/network" ]
  for member in $(list_members "$1"); do
    [ "$(echo 'select pg_is_in_recovery()' | query "$member")" = f ] || continue
    { echo 'set synchronous_commit = remote_apply;' && cat "$here/vectors.sql"; } | query "$member"
  done
  read_members "$1" >"$1/before"
  ;;
'upgrade run-end') read_members "$1" >"$1/after" 2>&1 ;;
esac
