import type { InstanceSurvey, MachineFacts, ServerFacts } from '@moult/aws/internal';

/** EC2's description of an adoptable instance. `of` overrides fields. */
export function instanceSurvey(of: Partial<InstanceSurvey> = {}): InstanceSurvey {
  return {
    id: 'i-1',
    image: 'ami-1',
    state: 'running',
    because: undefined,
    zone: 'eu-central-1a',
    publicAddress: '203.0.113.5',
    privateAddress: '10.0.0.5',
    interface: { id: 'eni-1', addresses: ['10.0.0.5'] },
    root: 'vol-root',
    architecture: 'x86_64',
    virtualization: 'hvm',
    deviceNames: ['/dev/xvda', '/dev/sdf'],
    data: [{ device: '/dev/sdf', volume: 'vol-data', endsWithInstance: 'no' }],
    tags: [{ Key: 'Name', Value: 'kv-1' }],
    keyPair: 'ops',
    rootIsLocal: false,
    userData: null,
    ...of,
  };
}

/** The inspection result of an adoptable server. */
function serverSurvey(of: Partial<ServerFacts> = {}): ServerFacts {
  return {
    service: 'etcd',
    unit: 'etcd',
    state: 'enabled',
    stop: '',
    data: '/var/lib/etcd',
    volumes: ['vol-data'],
    dataOnRoot: false,
    logsOnRoot: false,
    device: '/dev/nvme1n1',
    mount: {
      at: '/var/lib/etcd',
      uuid: 'u-1',
      type: 'ext4',
      options: 'rw,relatime',
      fstab: 'defaults',
      unit: '',
    },
    listens: [{ host: '127.0.0.1', port: 2379 }],
    configuration: [],
    needed: [],
    own: [],
    changed: [],
    ...of,
  };
}

/** A machine with one server. */
export function machineSurvey(server: Partial<ServerFacts> = {}): MachineFacts {
  const own = serverSurvey(server);
  return { arch: 'x86_64', servers: [own.service], server: own };
}
