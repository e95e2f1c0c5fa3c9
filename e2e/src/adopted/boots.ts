import type { OwnersCluster } from './owners-cluster.js';

/** Installs a unit on every node that notes each later boot. */
export async function noteBoots(owner: OwnersCluster): Promise<void> {
  await owner.onNodes(`set -e
cat >/etc/systemd/system/note-boot.service <<UNIT
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'echo boot >>/root/boots'
[Install]
WantedBy=multi-user.target
UNIT
: >/root/boots
systemctl -q enable note-boot`);
}

/** Counts the lines of a file on each node, and empties it. */
export async function takeCounts(owner: OwnersCluster, file = '/root/boots'): Promise<readonly number[]> {
  return (await owner.onNodes(`cat ${file} 2>/dev/null | wc -l; : >${file}`)).trim().split('\n').map(Number);
}
