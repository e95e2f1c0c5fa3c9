import type { Rebuild } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { describeStep } from '@moult/service/internal';
import { formatOutcome } from '../../messages/outcome.js';
import { commandHints } from '../../messages/command-hints.js';
import { adviseRepair } from '../../rollout/idle-advice.js';
import { fakeNodes } from '../../testing/fake-nodes.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { memberRebuilder } from '../engine/rebuild-member.js';
import { withVolumeUse } from '../engine/record-volume-use.js';
import { repairImage } from './repair-image.js';
import { confirmRebuild, replace } from './replace.js';

const hints = commandHints('infra-v2', 'replace', 'bin');
const done = { kind: 'done', result: {} } as const;
const call = { token: 't', notAfter: 100 };
const effect = { kind: 'rebuild-member', instance: 'i-new', node: 'b' } as const;
const moves = [{ node: 'b', place: 'unhealthy', rebuild: true }];

function confirming(rebuild: object | undefined, excused: string[], answer: boolean) {
  const session = { release: { service: { name: 'kv', rebuild } }, hints };
  const planned = { kind: 'planned', plan: { moves, excused } };
  return confirmRebuild(session as never, planned as never, () => Promise.resolve(answer), {
    atRisk: [],
    alreadyLost: [],
  });
}

test('data is discarded only after confirmation, and only if the service can rebuild the member now', async () => {
  await expect(confirming({ needs: 'all' }, [], true)).resolves.toBeUndefined();
  await expect(confirming({ needs: 'quorum' }, ['e'], true)).resolves.toBeUndefined();
  await expect(confirming({ needs: 'all' }, [], false)).rejects.toMatchObject({ reasons: ['declined'] });
  await expect(confirming({ needs: 'all' }, ['e'], true)).rejects.toMatchObject({
    reasons: ['other-node-out'],
  });
  await expect(confirming(undefined, [], true)).rejects.toMatchObject({ reasons: ['not-supported'] });
});

test('replace changes nothing if the rebuild is not confirmed', async () => {
  const account = fakeNodes({ lost: 'consul-3' });
  const { session, commands } = fakeTerraform(account.session);
  const replaced = replace(session, { nodes: ['consul-3'], rebuild: false }, () => Promise.resolve(false));
  await expect(replaced).rejects.toMatchObject({ reasons: ['declined'] });
  expect([commands(), account.writes]).toEqual([[], []]);
});

function rebuilding(remove: Rebuild['remove']) {
  const resetData = vi.fn(() => Promise.resolve(done));
  const parts = {
    rebuild: { remove, clear: ['kv'], create: [] },
    layout: { nodes: [{ name: 'b' }] },
    connection: { nodes: ['a', 'b', 'c', 'd'], now: () => 0 },
    guests: { readFiles: () => Promise.resolve(done), resetData },
    instanceOf: (node: string) => Promise.resolve(`i-${node}`),
  };
  return {
    resetData,
    outcome: memberRebuilder(parts as never, { moves, excused: ['a'] } as never)(effect, call),
  };
}

test('the data stays until the old member is removed, which only healthy members are asked to do', async () => {
  const failing = rebuilding(() => Promise.reject(new Error('no leader')));
  expect(await failing.outcome).toEqual({ kind: 'again', because: 'no leader' });
  expect(failing.resetData).not.toHaveBeenCalled();
  const remove = vi.fn<Rebuild['remove']>(() => Promise.resolve());
  expect(await rebuilding(remove).outcome).toEqual(done);
  expect(remove.mock.calls[0]?.[0].connection.nodes).toEqual(['c', 'd']);
});

test('a volume is tagged before it is attached; that of a rebuilt node only after the rebuild', async () => {
  const tagged: string[] = [];
  const ec2 = {
    send: ({ input }: { input: { Resources: string[] } }) => Promise.resolve(tagged.push(...input.Resources)),
  };
  const basic = {
    belongings: { attach: () => Promise.resolve(done) },
    rebuildMember: () => Promise.resolve(done),
  };
  const nodes = ['a', 'b'].map((name) => ({ name, volume: `vol-${name}` }));
  const ports = withVolumeUse(basic as never, ec2 as never, { image: {}, moves, nodes } as never);
  for (const volume of ['vol-a', 'vol-a', 'vol-b'])
    await ports.belongings.attach({ kind: 'attach-volume', volume, instance: 'i' }, call);
  expect(tagged).toEqual(['vol-a']);
  await ports.rebuildMember?.(effect, call);
  expect(tagged).toEqual(['vol-a', 'vol-b']);
});

test('a repair takes the newest image that its nodes ran, else that of the others, and never the one that is merely applied', () => {
  const applied = { release: 'v3', imageId: 'ami-3' };
  const running = ['a', 'c'].map((node) => ({ node, release: 'v1', imageId: 'ami-1', templateVersion: 1 }));
  const uses = [
    { release: 'v1', imageId: 'ami-1', serviceVersion: '3.5.9' },
    { release: 'v2', imageId: 'ami-2', serviceVersion: '3.5.16' },
  ];
  expect(repairImage({ uses, keeping: ['b', 'd'], running, applied }).imageId).toBe('ami-2');
  expect(repairImage({ uses: [], keeping: ['b'], running, applied }).imageId).toBe('ami-1');
});

test('after an abort, status does not report a recovered node as out, and lists lost data before a rollback', () => {
  const situation = {
    kind: 'aborted-incomplete',
    left: ['b'],
    record: { intent: 'upgrade', release: 'infra-v2' },
  };
  const lines = (repair: object) =>
    formatOutcome(
      adviseRepair(
        situation as never,
        { release: 'infra-v2', hints },
        {
          problems: [],
          ...repair,
        } as never,
        { plan: null, subjects: {} },
      ),
    );
  expect(lines({ out: [] })).toEqual([]);
  expect(lines({ out: ['b'], next: describeStep('replace b') })).toEqual([
    'still out: b',
    `next: ${hints.other('rollback').text}`,
  ]);
  expect(lines({ out: ['b'], next: describeStep('replace b'), comesFirst: true })).toEqual([
    'next: replace b',
  ]);
});
