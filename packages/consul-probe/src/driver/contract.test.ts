import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SnapshotStore } from '@moult/member-probe/internal';
import type { ServiceDriver, ServiceRules } from '@moult/rolling-upgrade';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { fakeAgent, type FakeAnswer, fresh } from '../test-support/fake-agent.js';
import { consulDriver } from './driver.js';
import { consulRules } from './rules.js';
import { traitsOf } from './traits.js';

/** Responses of Consul versions that the tests cannot run, written by hand. Each file names its sources and what they leave uncertain. */
const folder = join(import.meta.dirname, '../../testdata/contract');

const answer = z.strictObject({
  status: z.number().exactOptional(),
  json: z.unknown().optional(),
  text: z.string().exactOptional(),
});
const contract = z.strictObject({
  version: z.string(),
  note: z.string().exactOptional(),
  sources: z.array(z.url()).min(1),
  common: z.record(z.string(), answer),
  members: z.record(z.string(), z.record(z.string(), answer)),
  /** The response to a leadership transfer request. */
  handOver: answer,
  refusals: z.array(
    z.strictObject({
      status: z.number(),
      text: z.string(),
      outcome: z.enum(['again', 'refused']),
      heard: z.literal('no-rights').exactOptional(),
    }),
  ),
  judged: z.strictObject({
    leadership: z.enum(['transfer', 'election']),
    unsafe: z.array(z.string()),
    cautioned: z.array(z.string()),
  }),
});
type Contract = z.infer<typeof contract>;

const none: SnapshotStore = {
  keep: () => Promise.reject(new Error('nothing is kept here')),
  open: () => Promise.resolve(null),
  discard: () => Promise.resolve(),
};

const selfPath = 'GET /v1/agent/self';
const selfSchema = z.looseObject({ Stats: z.looseObject({ raft: z.looseObject({ state: z.string() }) }) });

/** Rewrites an agent's `/v1/agent/self` response to that of a follower. */
function asFollower(said: FakeAnswer): FakeAnswer {
  const self = selfSchema.parse(said.json);
  return { json: { ...self, Stats: { ...self.Stats, raft: { ...self.Stats.raft, state: 'Follower' } } } };
}

/** Overrides the response to a request. Undefined keeps the recorded response. */
type Instead = (question: string) => FakeAnswer | undefined;

/** A fake cluster that responds as this version does and records the changes requested from it. */
function clusterOf(
  { members, common, handOver }: Contract,
  { rules, instead = () => undefined }: { readonly rules?: ServiceRules; readonly instead?: Instead } = {},
): { readonly driver: ServiceDriver; readonly changes: readonly string[] } {
  const changes: string[] = [];
  const said = (node: string, question: string): FakeAnswer => {
    const known = members[node]?.[question] ?? common[question];
    // Treat any request without a recorded response as a read of a missing key.
    if (known === undefined) return { status: 404, headers: fresh, text: '' };
    return question === selfPath && changes.length > 0 ? asFollower(known) : known;
  };
  const driver = consulDriver({
    rules: rules ?? consulRules({ version: '', electionTimeoutMs: 1_000 }),
    nodes: Object.keys(members),
    connect: (node) => {
      const agent = fakeAgent(({ method, path }) => {
        const question = `${method} ${path}`;
        if (method === 'GET') return instead(question) ?? said(node, question);
        changes.push(question);
        return handOver;
      });
      return Promise.resolve(agent.client());
    },
    snapshots: none,
    now: () => 1_000,
  });
  return { driver, changes };
}

const contracts = readdirSync(folder).map((name) =>
  contract.parse(JSON.parse(readFileSync(join(folder, name), 'utf8'))),
);

const call = { token: 't', notAfter: 60_000 };
/** The Raft id that the server consul-2 has in all files of test responses. */
const idOfSecond = '00000000-0000-0000-0000-000000000002';
const unread = { version: '', electionTimeoutMs: 1_000 };

describe.each(contracts)('Consul $version', (one) => {
  const nodes = Object.keys(one.members);

  it('is observed correctly: members, leader, settings, and support for leadership transfer', async () => {
    const seen = await clusterOf(one).driver.look(nodes);
    for (const { answer: said } of seen.members) {
      expect(said).toMatchObject({ healthy: true, version: one.version, leader: 'consul-1', voters: nodes });
    }
    expect(seen.guard).toMatchObject({ kind: 'off' });
    expect(seen.unsafe.map(({ setting }) => setting)).toEqual(one.judged.unsafe);
    const cautioned = (seen.cautions ?? []).map((text) => /: (\w+) = /.exec(text)?.[1]);
    expect(cautioned.sort()).toEqual([...one.judged.cautioned].sort());
    expect(consulRules(traitsOf(seen, unread)).traits.leadership).toBe(one.judged.leadership);
  });

  it('transfers leadership only if it has the API', async () => {
    const rules = consulRules(traitsOf(await clusterOf(one).driver.look(nodes), unread));
    const { driver, changes } = clusterOf(one, { rules });
    const outcome = await driver.transferLeadership('consul-1', 'consul-2', call);
    const expected = {
      transfer: {
        outcome: { kind: 'done', result: { leader: 'consul-2' } },
        changes: [`POST /v1/operator/raft/transfer-leader?id=${idOfSecond}`],
      },
      election: { outcome: { kind: 'refused' }, changes: [] },
    }[one.judged.leadership];
    expect({ outcome, changes }).toMatchObject(expected);
  });

  it('that lacks the transfer API refuses the transfer, and one that has it proceeds', async () => {
    const rules = consulRules({ version: '1.15.0', electionTimeoutMs: 1_000 });
    const { kind } = await clusterOf(one, { rules }).driver.transferLeadership('consul-1', 'consul-2', call);
    expect(kind).toBe(one.handOver.status === 404 ? 'refused' : 'done');
  });

  it.each(one.refusals)(
    'that responds $status "$text" is classified correctly',
    async ({ status, text, outcome, heard }) => {
      const refusal = { status, text };
      const { members } = await clusterOf(one, { instead: () => refusal }).driver.look(nodes);
      expect(members.map(({ answer: said }) => said.kind === 'silent' && said.heard)).toEqual(
        nodes.map(() => heard),
      );
      // The members still report a leader, but the leader refuses the autopilot request.
      const instead: Instead = (question) => (question.includes('/autopilot/') ? refusal : undefined);
      const settings = { CleanupDeadServers: 'true', MinQuorum: '0' };
      const { kind } = await clusterOf(one, { instead }).driver.setGuard(settings, call);
      expect(kind).toBe(outcome);
    },
  );
});
