import { expect, test } from 'vitest';
import { quotaIn } from '../client/status.js';
import { GrowthCautions } from './growth-cautions.js';

const mib = 2 ** 20;
const metrics =
  '# TYPE etcd_server_quota_backend_bytes gauge\netcd_server_quota_backend_bytes 2.147483648e+09\n';
const leader = { quotaBytes: () => Promise.resolve(quotaIn(metrics)) };

test.each([
  ['small and never compacted', [1, 50, -1], []],
  ['large and never compacted', [189, 150, -1], ['auto-compaction-retention']],
  ['often written and never compacted', [20, 100_000, -1], ['auto-compaction-retention']],
  ['large and compacted', [1000, 100_000, 90_000], []],
  ['near its quota', [1700, 100_000, 90_000], ['quota-backend-bytes']],
] as const)(
  'the warnings for a database that is %s',
  async (_, [size, revision, compactRevision], settings) => {
    const member = {
      status: { dbBytes: size * mib, revision },
      hash: { kind: 'read', hash: 1, revision, compactRevision },
    } as const;
    const { cautions = [], alerts = [] } = await new GrowthCautions().of([member], leader);
    expect(alerts.map(({ kind }) => kind)).toEqual(size === 1700 ? ['quota-filling'] : []);
    expect(cautions).toEqual(settings.map((setting: string) => expect.stringContaining(setting) as unknown));
  },
);
