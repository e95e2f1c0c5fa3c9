import type { AccessWanted } from '@moult/service';
import { expect, test } from 'vitest';
import type { ConsulApplication } from '../access/applications.js';
import { description } from '../test-support/layout.js';
import { decideApplication } from './decide-application.js';

const policy = 'key_prefix "secrets/" { policy = "write" }';
const older: ConsulApplication = { name: 'vault', prefix: 'own/', ends: null };
const custom: ConsulApplication = { ...older, agentToken: 'separate', policy };

function decide(wanted: Partial<AccessWanted>, all: readonly ConsulApplication[] = [], hasAcls = true) {
  const server = { called: { tls: 'off', version: '1.8.7' }, certifies: true, hasAcls } as const;
  return decideApplication(
    { name: 'vault', prefix: null, days: 90, ...wanted },
    { nodes: description.nodes, server, all, now: 0 },
  );
}

test('a new application gets a separate agent token, and a known one keeps its shape and rules', () => {
  expect(decide({})).toEqual({ name: 'vault', prefix: 'vault/', ends: null, agentToken: 'separate' });
  expect(decide({}, [older])).toEqual(older);
  expect(decide({}, [custom])).toEqual(custom);
});

test('an application whose login a restore has removed keeps them too', () => {
  expect(decide({ lostGrant: JSON.stringify(custom) })).toEqual(custom);
  expect(decide({ lostGrant: JSON.stringify(older), prefix: 'own/' })).toEqual(older);
});

test('a prefix replaces a policy, and a policy another one', () => {
  expect(decide({ prefix: 'own/' }, [custom])).toEqual({ ...older, agentToken: 'separate' });
  expect(decide({ policy: 'other' }, [custom])).toEqual({ ...custom, policy: 'other' });
});

test('a policy is refused without ACLs, past its limit, and for agents that share the token', () => {
  expect(decide({ policy }, [], false)).toContain('no ACLs');
  expect(decide({ policy: '"'.repeat(1_750) })).toContain('longer than 3500 bytes');
  expect(decide({ policy }, [older])).toContain('could cut them off');
});

test("--monitoring does not replace an application's rules", () => {
  expect(decide({ monitoring: true })).toMatchObject({ policy: 'agent_prefix "" { policy = "read" }' });
  expect(decide({ monitoring: true }, [custom])).toContain('under a new name');
});
