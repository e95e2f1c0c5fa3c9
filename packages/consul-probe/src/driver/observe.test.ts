import { expect, test } from 'vitest';
import { snapshotFolder } from '../snapshot/store.js';
import { fakeAgent, fresh } from '../test-support/fake-agent.js';
import { consulDriver } from './driver.js';
import { consulRules } from './rules.js';

const joining = { Leader: false, Voter: false };
const indexes = { term: '2', applied_index: '9', commit_index: '9', last_log_index: '9' };

const answers: Readonly<Record<string, unknown>> = {
  '/v1/agent/self': {
    Config: { Datacenter: 'dc1', NodeName: 'a', NodeID: 'id-a', Server: true, Version: '1.16.0' },
    DebugConfig: { LeaveOnTerm: true, SkipLeaveOnInt: false, Bootstrap: true },
    Stats: {
      raft: { ...indexes, state: 'Leader', last_contact: '0', protocol_version: '3' },
      serf_lan: { encrypted: 'true' },
    },
  },
  '/v1/operator/raft/configuration?stale': {
    Servers: [
      { ID: 'id-a', Node: 'a', Address: '10.0.0.1:8300', Leader: true, Voter: true },
      { ...joining, ID: 'id-c', Node: 'c', Address: '10.0.0.3:8300' },
      { ...joining, ID: 'id-d', Node: '(unknown)', Address: '10.0.0.4:8300' },
    ],
  },
  '/v1/status/leader': '10.0.0.1:8300',
  '/v1/agent/members': [],
};

const agent = fakeAgent(({ path }) =>
  path in answers ? { json: answers[path] } : { status: 404, headers: fresh, text: '' },
);

const driver = consulDriver({
  rules: consulRules({ version: '1.16.0', electionTimeoutMs: 1_000 }),
  nodes: ['a'],
  connect: () => Promise.resolve(agent.client()),
  snapshots: snapshotFolder(''),
  now: () => 1_000,
});

test('a healthy member lists the peers without a vote, by name or else by address', async () => {
  const { members } = await driver.look(['a']);
  expect(members[0]?.answer).toMatchObject({
    healthy: true,
    voters: ['a'],
    nonVoters: ['10.0.0.4:8300', 'c'],
  });
});

test('leaving on a signal endangers only a server that must return', async () => {
  const { unsafe } = await driver.look(['a']);
  expect(unsafe.map(({ setting, endangers }) => [setting, endangers])).toEqual([
    ['leave_on_terminate', 'return'],
    ['skip_leave_on_interrupt', 'return'],
    ['bootstrap', 'replacement'],
  ]);
});
