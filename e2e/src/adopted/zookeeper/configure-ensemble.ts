import type { OwnersCluster } from '../owners-cluster.js';

/** Configures the nodes after their first boot, so that no image has their `zoo.cfg` or `myid`. */
export async function configureEnsemble(owner: OwnersCluster, addresses: readonly string[]): Promise<void> {
  await owner.onNodes(`set -e
until mountpoint -q /var/lib/zookeeper; do sleep 1; done
chown zookeeper: /var/lib/zookeeper
cd /etc/zookeeper/conf
sed -i 's,^dataDir=.*,dataDir=/var/lib/zookeeper,' zoo.cfg
id=0
for address in ${addresses.join(' ')}; do
  id=$((id + 1))
  echo "server.$id=$address:2888:3888" >>zoo.cfg
  if hostname -I | grep -qw $address; then echo $id >myid; fi
done
systemctl restart zookeeper`);
}
