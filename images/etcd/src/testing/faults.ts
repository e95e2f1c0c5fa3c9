import { faultsOfAnyService } from '@moult/guest-files/internal/faults-of-any-service';
import type { Fault } from '@moult/guest-files/internal/planted-fault';

/** Faults to inject into an etcd image, which its tests must detect. */
export const faults: readonly Fault[] = [
  ...faultsOfAnyService('etcd'),
  {
    name: 'peer-key',
    script: 'openssl genpkey -algorithm ed25519 -out /usr/lib/moult/peer-etcd-1',
    found: 'residue',
    because: 'private key /usr/lib/moult/peer-etcd-1',
  },
  {
    name: 'member',
    // Running etcd during the build leaves a data directory with a member id, which every instance would then share.
    script: 'timeout 5 etcd --data-dir=/var/lib/etcd >/dev/null 2>&1; [ -d /var/lib/etcd/member/wal ]',
    found: 'no-node',
    because: 'left over from a node: /var/lib/etcd/member',
  },
  {
    name: 'no-client',
    script: 'rm /usr/local/bin/etcdctl',
    found: 'binary',
    because: 'there is no /usr/local/bin/etcdctl',
  },
  {
    name: 'version',
    script: `sed -i 's/3\\.5\\.16/3.5.15/g' /usr/local/bin/etcd`,
    found: 'binary',
    because: 'the server is etcd 3.5.15, expected 3.5.16',
  },
  {
    name: 'client-version',
    script: `sed -i 's/3\\.5\\.16/3.5.15/g' /usr/local/bin/etcdctl`,
    found: 'binary',
    because: 'the client is etcdctl 3.5.15, expected 3.5.16',
  },
  {
    name: 'no-volume',
    script: `sed -i '/^\\(Requires\\|BindsTo\\)=moult-data.service$/d' /etc/systemd/system/etcd.service`,
    found: 'volume-first',
    because: 'etcd.service has no Requires=moult-data.service',
  },
  {
    name: 'founds-again',
    script: `sed -i 's/"initial-cluster-state": $state/"initial-cluster-state": "new"/' /usr/lib/moult/etcd-configure`,
    found: 'settings',
    because: 'a cluster would be founded at every start',
  },
  {
    name: 'no-certificate',
    script: `sed -i 's/"client-cert-auth": true/"client-cert-auth": false/' /usr/lib/moult/etcd-configure`,
    found: 'settings',
    because: 'peers or clients may come without a certificate',
  },
  {
    name: 'deposes',
    script: `sed -i 's/"pre-vote": true/"pre-vote": false/' /usr/lib/moult/etcd-configure`,
    found: 'settings',
    because: 'pre-vote is not set',
  },
  {
    name: 'user-number',
    script: 'usermod --uid 880 etcd',
    found: 'settings',
    because: 'the user etcd has the number 880',
  },
];
