import { expect, test } from 'vitest';
import { toExitCode } from '../testing/to-exit-code.js';
import { type AdoptedCluster, adoptedSchema, readAdopted } from './cluster/record.js';
import { withSavedRoute } from './cluster/saved-route.js';
import type { ClusterSurvey } from './survey/survey-cluster.js';
import { adoptedAccount } from '../testing/adopted-account.js';
import { MemoryObjects } from '../testing/memory-objects.js';
import { instanceSurvey } from '../testing/surveys.js';
import { adopt, type AdoptRequest } from './adopt.js';

const names = ['a', 'b', 'c'];

const found: NonNullable<ClusterSurvey['found']> = {
  service: 'etcd',
  unit: 'etcd',
  login: { user: 'admin', keyPair: 'ops', reachedAt: 'private' },
  nodes: names.map((name, at) => ({
    name,
    instance: `i-${name}`,
    zone: 'eu-central-1a',
    address: `10.0.0.${String(at + 5)}`,
    volume: `vol-${name}`,
    data: '/var/lib/etcd',
    mount: { at: '/var/lib/etcd', uuid: `u-${name}`, type: 'ext4', options: 'defaults' },
    api: { scheme: 'http', host: '127.0.0.1', port: 2379 },
  })),
};

const blob = Buffer.concat([Buffer.from([0, 0, 0, 11]), Buffer.from('ssh-ed25519'), Buffer.alloc(36)]);
const hostKey = { type: 'ssh-ed25519', blob: blob.toString('base64') };

const healthy: ClusterSurvey = {
  found,
  findings: [],
  instances: names.map((name) => instanceSurvey({ id: `i-${name}`, root: `vol-root-${name}` })),
  members: names.map((name) => ({ name, version: '3.5.16', role: 'follower' })),
  hostKeys: new Map(names.map((name) => [`vol-root-${name}`, [hostKey]])),
};

/** Runs the command on an in-memory state bucket. There is a terminal only if `answers` is given. */
async function adopted(
  of: Partial<Omit<AdoptRequest, 'ask'>> & {
    readonly answers?: readonly boolean[];
    readonly via?: string;
  } = {},
  store: MemoryObjects = new MemoryObjects(),
) {
  const { answers, via, ...request } = of;
  const account = { ...adoptedAccount(store), ...(via === undefined ? {} : { via }) };
  const left = [...(answers ?? [])];
  const ask = answers === undefined ? null : () => Promise.resolve(left.shift() ?? false);
  const code = await toExitCode(
    account,
    adopt(account, {
      name: 'kv',
      survey: () => Promise.resolve(healthy),
      terraform: 'none',
      state: null,
      confirm: () => Promise.resolve(true),
      ask,
      ...request,
    }),
  );
  const record = () => readAdopted(account.clients.s3, 'state', 'kv');
  return { code, lines: account.lines, store, record };
}

/** The recorded blockers, each with its strategies. */
async function listBlockers(adoption: ReturnType<typeof adopted>) {
  const { blockers = [] } = (await (await adoption).record()) ?? {};
  return blockers.map(({ reason, strategies }) => [reason, ...strategies].join(' '));
}

test('after confirmation, the record has the IDs, and the verified host keys are stored by root volume', async () => {
  const { code, record, store, lines } = await adopted();
  expect(code).toBe(0);
  const wanted: AdoptedCluster = { version: 1, name: 'kv', ...found, terraform: 'none' };
  expect(await record()).toEqual(wanted);
  expect(adoptedSchema.parse(wanted)).toEqual(wanted);
  const pins = [...store.objects.keys()].filter((key) => key.includes('/pins/'));
  expect(pins).toEqual(names.map((name) => `moult/_adopted/kv/pins/vol-root-${name}.json`));
  expect(lines.at(-1)).toContain('plan');
});

// Safety rule: confirmation never overrides a blocker.
test('with a blocker, there is no prompt and nothing is written', async () => {
  const ill: ClusterSurvey = {
    ...healthy,
    findings: [{ kind: 'refused', reason: 'data-on-root', says: 'c knows no leader.' }],
  };
  const { code, store } = await adopted({
    survey: () => Promise.resolve(ill),
    confirm: () => Promise.reject(new Error('it was asked')),
  });
  expect(code).toBe(4);
  expect(store.objects.size).toBe(0);
});

test('a finding blocks only its strategies, and is recorded without the line that it quotes', async () => {
  const findings = [
    { kind: 'refused', reason: 'data-on-root', says: 'on root.', next: 'Move it.', strategies: ['upgrade'] },
    {
      kind: 'refused',
      reason: 'boot-script-destroys-data',
      says: 'rc.local formats a disk: "mkfs hunter2".',
      strategies: ['reboot'],
    },
  ] as const;
  const adoption = adopted({ survey: () => Promise.resolve({ ...healthy, findings }) });
  expect(await listBlockers(adoption)).toEqual(['data-on-root upgrade', 'boot-script-destroys-data reboot']);
  const { lines, record, store } = await adoption;
  expect(lines.filter((line) => line.includes(' be used'))).toEqual([
    '✓ restart can be used',
    'restart --reboot cannot be used yet:',
    '✓ restart --run can be used',
    'upgrade cannot be used yet:',
  ]);
  expect(lines.join('\n')).toContain('upgrade cannot be used yet:\n  ✗ on root.\n      Move it.');
  expect(lines.at(-1)).toMatch(/ restart$/);
  expect((await record())?.version).toBe(2);
  expect(store.objects.get('moult/_adopted/kv/cluster.json')).not.toContain('hunter2');
});

test('without confirmation nothing is written', async () => {
  const { code, store } = await adopted({ confirm: () => Promise.resolve(false) });
  expect(code).toBe(1);
  expect(store.objects.size).toBe(0);
});

// Safety rule: an instance belongs to one adopted cluster. Two records would have two leases, so two upgrades could each take a node down
// at once.
test('a name that is taken, and instances of another adopted cluster, are refused', async () => {
  const { store } = await adopted();
  await expect(adopted({}, store)).rejects.toThrow('An adopted cluster named kv already exists.');
  const { code, lines } = await adopted({ name: 'kv2' }, store);
  expect(code).toBe(4);
  expect(lines).toContain('✗ i-a, i-b, i-c belong to the adopted cluster kv.');
});

test('four voters are accepted, because they can spare one', async () => {
  const nodes = [...found.nodes, ...found.nodes.slice(0, 1).map((one) => ({ ...one, name: 'd' }))];
  const { code } = await adopted({
    survey: () => Promise.resolve({ ...healthy, found: { ...found, nodes } }),
  });
  expect(code).toBe(0);
});

test('two nodes are refused unless the service has no leader', async () => {
  const two = { ...found, nodes: found.nodes.slice(0, 2) };
  const { code } = await adopted({ survey: () => Promise.resolve({ ...healthy, found: two }) });
  expect(code).toBe(4);
  const leaderless = await adopted({
    survey: () => Promise.resolve({ ...healthy, found: two, isLeaderless: true }),
  });
  expect(leaderless.code).toBe(0);
});

test('an invalid name is refused before the survey', async () => {
  const survey = () => Promise.reject(new Error('it was looked at'));
  await expect(adopted({ name: 'My Cluster', survey })).rejects.toThrow(/^My Cluster: must be 1 to 24/);
});

// Safety rule: Terraform's next apply replaces every instance whose image differs from its configuration.
test('upgrades are refused if Terraform would replace the nodes, or if that is unknown', async () => {
  const asked = { terraform: null } as const;
  expect(await listBlockers(adopted(asked))).toEqual(['terraform-use-unknown upgrade']);
  expect(await listBlockers(adopted({ ...asked, answers: [true, false] }))).toEqual([
    'terraform-would-replace upgrade',
  ]);
  const { record, lines } = await adopted({ ...asked, answers: [true, true] });
  expect((await record())?.terraform).toBe('ignores-ami');
  expect(lines).toContain('        ignore_changes = [ami, root_block_device]');
  expect((await (await adopted({ ...asked, answers: [false] })).record())?.terraform).toBe('none');
});

test('a Terraform state that contains the instances overrides --terraform none', async () => {
  const state = { instances: new Map([['i-a', 'aws_instance.a']]), attached: new Set(['vol-a', 'vol-data']) };
  expect(await listBlockers(adopted({ state }))).toEqual(['terraform-use-unknown upgrade']);
  const { record } = await adopted({ state, terraform: 'ignores-ami' });
  expect((await record())?.terraform).toBe('ignores-ami');
});

test('--via is saved beside the record, which stays as released versions read it', async () => {
  const { store } = await adopted({ via: 'ops@bastion:2222' });
  const key = 'moult/_adopted/kv/cluster.json';
  expect(store.objects.get(key)).toBe((await adopted()).store.objects.get(key));
  const account = adoptedAccount(store);
  expect((await withSavedRoute(account, 'kv')).via).toBe('ops@bastion:2222');
  expect((await withSavedRoute({ ...account, via: 'eice-01' }, 'kv')).via).toBe('eice-01');
  expect(await withSavedRoute({ ...account, via: 'none' }, 'kv')).not.toHaveProperty('via');
  expect(await withSavedRoute(account, 'other')).not.toHaveProperty('via');
});

// Safety rule: a saved `--via` value must be validated, because it is passed to ssh on every operator's machine.
test.each(['-oProxyCommand=id', '$(id),bastion'])('a saved route %s is refused', async (via) => {
  const store = new MemoryObjects();
  store.objects.set('moult/_adopted/kv/route.json', JSON.stringify({ version: 1, via }));
  await expect(withSavedRoute(adoptedAccount(store), 'kv')).rejects.toThrow('route.json cannot be read');
});

test('findings name a node as the table does, which shows no root volume as a data volume', async () => {
  const nodes = found.nodes.map((node) => ({ ...node, volume: `vol-root-${node.name}` }));
  const findings = [
    { kind: 'refused', reason: 'data-on-root', node: 'kv-1 (i-b)', says: 'on root.' },
  ] as const;
  const { lines } = await adopted({
    survey: () => Promise.resolve({ ...healthy, found: { ...found, nodes }, findings }),
  });
  expect(lines).toContain('✗ b: on root.');
  expect(lines.filter((line) => line.includes('none (on root)'))).toHaveLength(3);
});
