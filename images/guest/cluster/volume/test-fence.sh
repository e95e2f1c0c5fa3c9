# The kernel accepts the rules of the fence, and the service's hook finds its libraries.
set -eu
for variable in $(systemctl show -p Environment --value moult-volume-watch.service); do export "${variable?}"; done
. /usr/lib/moult/fence.sh
signal_working_volume
nft delete table inet moult_volume
block_ports
unblock_ports
cd /usr/lib/moult
python3 -B -c 'import runpy; runpy.run_path("fence-hook")'
