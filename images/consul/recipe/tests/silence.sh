# Before Consul runs a knock at its raft port is not refused, which the leader would take for a reason to come back later.
set -eu
code=0
timeout 1 bash -c 'exec 3<>/dev/tcp/127.0.0.1/8300' 2>/dev/null || code=$?
[ "$code" -eq 124 ] || { echo "a knock at port 8300 ended with $code instead of silence"; exit 1; }
