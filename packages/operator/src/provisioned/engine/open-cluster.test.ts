import { newClients } from '@moult/aws';
import { ClusterSecrets } from '@moult/aws/internal';
import { expect, test, vi } from 'vitest';
import { consulLoopback } from '@moult/consul-probe/internal';
import { emptyObservation } from '../../rollout/members.js';
import { description } from '../../testing/test-session.js';
import { openCluster, openForObservation, SshPools, type ClusterTarget } from './open-cluster.js';

const route: ClusterTarget = {
  clients: newClients({ region: 'us-east-1' }),
  description,
  service: consulLoopback,
  stateBucket: 'moult-state',
  login: { user: 'admin', auth: { kind: 'agent', socket: '/nowhere' } },
  reachedAt: 'private',
  tags: {},
};

test('all connections to one cluster share its SSH sessions, even after Terraform has changed it', async () => {
  await using sshPools = new SshPools();
  const later = { ...description, release: 'infra-v2', launchTemplate: { id: 'lt-0a', version: 2 } };
  expect(sshPools.to({ ...route, description: later })).toBe(sshPools.to(route));
});

test('another cluster and another account have sessions of their own', async () => {
  await using sshPools = new SshPools();
  const other = sshPools.to({ ...route, description: { ...description, environment: 'staging' } });
  const root = sshPools.to({ ...route, login: { ...route.login, user: 'root' } });
  expect(new Set([sshPools.to(route), other, root]).size).toBe(3);
});

test("a raised memberMs reaches the connection of a run's driver", async () => {
  const rules = consulLoopback.rules(emptyObservation, '1.20.0');
  await using opened = openCluster({ ...route, memberMs: 3_000, rules, run: 'run-a', snapshots: '/nowhere' });
  expect(opened.reach.memberMs).toBe(3_000);
  opened.ports.setMemberMs?.(8_000);
  expect(opened.reach.memberMs).toBe(8_000);
});

test("a run obeys its driver's refusal to start a returning member", async () => {
  const refusal = { kind: 'refused', because: 'it is stale' };
  const driver = () => ({ checkStart: () => Promise.resolve(refusal) });
  const plan = { nodes: [{ name: 'kv-2' }], moves: [{ node: 'kv-2', change: 'return' }], image: {} };
  await using opened = openCluster({ ...route, service: { ...consulLoopback, driver }, plan } as never);
  expect(await opened.ports.guests.startService({ node: 'kv-2' } as never, {} as never)).toBe(refusal);
});

test('secrets are read once, and again after a restore has replaced them', async () => {
  let token = 'old';
  using _read = vi
    .spyOn(ClusterSecrets.prototype, 'read')
    .mockImplementation(() => Promise.resolve(new Map([['token', token]])));
  await using opened = openForObservation(route);
  const readToken = async () => (await opened.reach.secrets()).get('token');
  await readToken();
  token = 'restored';
  expect(await readToken()).toBe('old');
  opened.reach.forgetSecrets?.();
  expect(await readToken()).toBe('restored');
});
