import { faultsOfAnyService } from '@moult/guest-files/internal/faults-of-any-service';
import type { Fault } from '@moult/guest-files/internal/planted-fault';

/** Faults to inject into a Consul image, which its tests must detect. */
export const faults: readonly Fault[] = [
  ...faultsOfAnyService('consul'),
  {
    name: 'node-id',
    script: 'echo x >/var/lib/moult/node-id',
    found: 'residue',
    because: 'node id in /var/lib/moult/node-id',
  },
  {
    name: 'version',
    script: `sed -i 's/1\\.8\\.7/1.7.7/g' /usr/local/bin/consul`,
    found: 'binary',
    because: 'the binary is Consul 1.7.7, expected 1.8.7',
  },
  {
    name: 'no-volume',
    script: `sed -i '/^\\(Requires\\|BindsTo\\)=moult-data.service$/d' /etc/systemd/system/consul.service`,
    found: 'volume-first',
    because: 'consul.service does not require moult-data.service',
  },
  {
    name: 'leaves',
    script: `sed -i 's/leave_on_terminate: false/leave_on_terminate: true/' /usr/lib/moult/consul-configure`,
    found: 'settings',
    because: 'leave_on_terminate=true in /usr/lib/moult',
  },
];
