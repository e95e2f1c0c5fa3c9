import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SnapshotStore } from '@moult/member-probe/internal';
import type { ServiceDriver } from '@moult/rolling-upgrade';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { fakeMember, type FakeAnswer } from '../test-support/fake-member.js';
import { etcdDriver } from './driver.js';
import { etcdRules } from './rules.js';

/** Responses of etcd versions that the tests cannot run, written by hand. Each file names its sources and what they leave uncertain. */
const folder = join(import.meta.dirname, '../../testdata/contract');

const answer = z.strictObject({ json: z.unknown().optional(), text: z.string().exactOptional() });
const contract = z.strictObject({
  version: z.string(),
  note: z.string().exactOptional(),
  sources: z.array(z.url()).min(1),
  common: z.record(z.string(), answer),
  members: z.record(z.string(), z.record(z.string(), answer)),
  /** The text of an alarm about the second member, as it appears in every member's status. */
  alarm: z.string(),
  refusals: z.array(
    z.strictObject({ says: z.looseObject({}), status: z.number(), heard: z.enum(['no-rights', 'learner']) }),
  ),
  /** The response to a leadership transfer request. */
  handOver: answer,
  /** etcd's error responses to a write request, each with the outcome that the driver should report: retry (`again`) or `refused`. */
  changes: z.array(
    z.strictObject({ says: z.looseObject({}), status: z.number(), outcome: z.enum(['again', 'refused']) }),
  ),
  judged: z.strictObject({ 'cluster version': z.string() }),
});
type Contract = z.infer<typeof contract>;

const none: SnapshotStore = {
  keep: () => Promise.reject(new Error('nothing is kept here')),
  open: () => Promise.resolve(null),
  discard: () => Promise.resolve(),
};

const statusPath = '/v3/maintenance/status';

function driverOf(
  { members, common, handOver }: Contract,
  change: (path: string, said: FakeAnswer) => FakeAnswer,
) {
  const driver: ServiceDriver = etcdDriver({
    rules: etcdRules({ electionTimeoutMs: 1_000 }),
    nodes: Object.keys(members),
    connect: (node) => {
      const member = fakeMember(({ path }) => {
        const said = path === transferPath ? handOver : (members[node]?.[path] ?? common[path]);
        if (said === undefined) return { status: 404, text: 'Not Found' };
        return change(path, said.text === undefined ? { json: said.json } : { text: said.text });
      });
      return Promise.resolve(member.client());
    },
    snapshots: none,
    now: () => 1_000,
  });
  return driver;
}

const transferPath = '/v3/maintenance/transfer-leadership';
const call = { token: 't', notAfter: 60_000 };

const contracts = readdirSync(folder).map((name) =>
  contract.parse(JSON.parse(readFileSync(join(folder, name), 'utf8'))),
);

describe.each(contracts)('etcd $version', (one) => {
  const nodes = Object.keys(one.members);

  it('is observed correctly: members, leader and cluster version', async () => {
    const seen = await driverOf(one, (_, said) => said).look(nodes);
    for (const { answer: said } of seen.members) {
      expect(said).toMatchObject({ healthy: true, version: one.version, leader: 'etcd-1', voters: nodes });
    }
    expect(seen.unsafe).toEqual([]);
    expect(seen.facts).toMatchObject(one.judged);
  });

  it('reports an alarm, which is unsafe', async () => {
    const raised = (path: string, said: FakeAnswer): FakeAnswer =>
      path === statusPath ? { json: { ...(said.json as object), errors: [one.alarm] } } : said;
    const { unsafe } = await driverOf(one, raised).look(nodes);
    expect(unsafe).toMatchObject([{ node: 'etcd-2', setting: 'alarm', value: 'NOSPACE' }]);
  });

  it.each(one.refusals)(
    'that responds $says.message is not reported as unreachable',
    async ({ says, status, heard }) => {
      const refusing = (path: string, said: FakeAnswer): FakeAnswer =>
        path === statusPath ? { status, json: says } : said;
      const { members } = await driverOf(one, refusing).look(nodes);
      expect(members[0]?.answer).toMatchObject({ kind: 'silent', heard });
    },
  );

  it('transfers leadership on request', async () => {
    let isAsked = false;
    const moving = (path: string, said: FakeAnswer): FakeAnswer => {
      if (path === transferPath) isAsked = true;
      return path === statusPath && isAsked ? { json: { ...(said.json as object), leader: '102' } } : said;
    };
    expect(await driverOf(one, moving).transferLeadership('etcd-1', 'etcd-2', call)).toEqual({
      kind: 'done',
      result: { leader: 'etcd-2' },
    });
  });

  it.each(one.changes)(
    'that refuses a change with $says.message: $outcome',
    async ({ says, status, outcome }) => {
      const refusing = (path: string, said: FakeAnswer): FakeAnswer =>
        path === transferPath ? { status, json: says } : said;
      const { kind } = await driverOf(one, refusing).transferLeadership('etcd-1', 'etcd-2', call);
      expect(kind).toBe(outcome);
    },
  );
});
