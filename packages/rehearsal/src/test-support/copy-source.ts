import type { CopySource } from '@moult/operator/internal';

const image = { name: 'etcd', version: 'v1', digest: null, base: null, sources: [] };

/** An environment `prod` with a backup and volumes of 50 GiB. */
export const copySource: CopySource = {
  backup: {
    version: 1,
    id: '20260102-030405',
    environment: 'prod',
    service: 'etcd',
    serviceVersion: '3.5.16',
    release: 'orders-3.5.16',
    imageId: 'ami-from',
    requiresLogin: true,
    at: '2026-01-02T03:04:05.000Z',
    expires: '2026-02-02T03:04:05.000Z',
    data: { kind: 'snapshot', bytes: 1 },
  },
  running: null,
  images: { from: { ...image, id: 'ami-from' }, to: { ...image, id: 'ami-to' } },
  volumeGiB: 50,
  cloud: { kind: 'aws', client: { region: 'eu-west-1' }, env: {}, backend: [] },
  region: 'eu-west-1',
  stateBucket: 'prod-state',
};
