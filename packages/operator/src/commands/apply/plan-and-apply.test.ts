import { join } from 'node:path';
import { consul } from '@moult/consul-probe/service';
import type { ScriptedWorkload } from '@moult/service';
import { describe, expect, test } from 'vitest';
import { type RehearsalRecord, writeRehearsalRecord } from '../../definition/rehearsal-record.js';
import { digestOf } from '../../definition/resolved.js';
import { moultBuild } from '../../definition/moult-build.js';
import { folderWith, resolved } from '../../testing/definitions.js';
import { definedHints } from '../../locate/hints.js';
import { applyChange, type Change, planChange } from './plan-and-apply.js';
import type { PlanBasis } from './saved-plan.js';

const [from, to] = [resolved('3.5.16'), resolved('3.5.30')];
const basis: PlanBasis = {
  cluster: '1/r/prod/orders',
  definition: 'd',
  image: 'ami-1',
  state: 's',
  instances: ['i-1'],
};
const record: RehearsalRecord = {
  version: 1,
  from: { definition: from, serviceVersion: '3.5.16' },
  to: { definition: to, serviceVersion: '3.5.30' },
  moult: moultBuild(),
  scenario: 'upgrade',
  cloud: 'local',
  substitutions: [],
  passed: '2026-01-02T03:04:05Z',
};
const confirm = () => Promise.resolve(true);

function scene(changes: Partial<Change> = {}, factsAtApply = changes.basis ?? basis) {
  const home = folderWith();
  const applied: (string | undefined)[] = [];
  const hints = definedHints(
    { args: [], options: {}, environment: {} },
    { cluster: 'orders', environment: 'prod' },
  );
  const change: Change = {
    cluster: { environment: 'prod', hints, home, requireRehearsal: true, service: consul },
    say: () => undefined,
    basis,
    isResume: false,
    readBackupNeed: () => Promise.resolve({ isIrreversible: false }),
    upgrade: { from, to },
    plan: () => Promise.resolve({ hasChanges: true, document: {} }),
    apply: async ({ verify, override }) => {
      verify(await Promise.resolve(factsAtApply));
      applied.push(override);
    },
    finish: () => Promise.resolve(),
    ...changes,
  };
  return { home, change, applied };
}

describe('requireRehearsal', () => {
  test('refuses an upgrade without a record, and names the command', async () => {
    const { change, applied } = scene();
    await expect(applyChange(change, { confirm })).rejects.toMatchObject({
      reasons: ['not-rehearsed'],
      next: 'npx moult rehearse prod --cluster orders',
    });
    expect(applied).toEqual([]);
  });

  test('finds the record, or takes it as a file', async () => {
    const [here, there] = [scene(), scene()];
    const rehearsal = await writeRehearsalRecord(here.home, record);
    await applyChange(here.change, { confirm });
    await applyChange(there.change, { confirm, rehearsal });
    expect([...here.applied, ...there.applied]).toEqual([undefined, undefined]);
  });

  const refreshed = { ...to, image: { ...to.image, refreshed: '2026-01-02T03:04:05Z' } };
  test.each<[string, Partial<RehearsalRecord>]>([
    ['a substituted target version', { to: { definition: to, serviceVersion: '3.5.16' } }],
    ['a substituted start version', { from: { definition: from, serviceVersion: '3.4.23' } }],
    ['another start', { from: { definition: to, serviceVersion: '3.5.30' } }],
    ['another refresh of the image', { to: { definition: refreshed, serviceVersion: '3.5.30' } }],
    ['another number of nodes', { to: { definition: { ...to, nodes: 5 }, serviceVersion: '3.5.30' } }],
    ['another build of Moult', { moult: '0.1.0+other' }],
    ['only an image check', { from: null }],
  ])('does not count a record with %s', async (_, changes) => {
    const { change, home } = scene();
    const rehearsal = await writeRehearsalRecord(home, { ...record, ...changes });
    await expect(applyChange(change, { confirm, rehearsal })).rejects.toMatchObject({
      reasons: ['not-rehearsed'],
    });
  });

  test('an image check counts only for the adopted cluster whose data it used', async () => {
    const { change, home } = scene({ upgrade: { from: null, to, adopted: '1/r/prod' } });
    const check = (adopted: string) => writeRehearsalRecord(home, { ...record, from: null, adopted });
    for (const rehearsal of [await check('1/r/staging'), undefined])
      await expect(applyChange(change, { confirm, rehearsal })).rejects.toMatchObject({
        reasons: ['not-rehearsed'],
      });
    await check('1/r/prod');
    await applyChange(change, { confirm });
  });

  test('an override needs a reason, which is passed on', async () => {
    const { change, applied } = scene();
    await expect(applyChange(change, { confirm, skipRehearsal: ' ' })).rejects.toThrow('needs a reason');
    await applyChange(change, { confirm, skipRehearsal: 'security fix' });
    expect(applied).toEqual(['security fix']);
  });
});

describe('requireRehearsal for a described service', () => {
  /** A change of a service whose description has the digest `abc`. */
  function describedScene(workload: object, changes: Partial<Change> = {}) {
    const { change, home } = scene(changes);
    const rules: typeof consul.rules = (...args) => {
      const own = consul.rules(...args);
      return { ...own, traits: { ...own.traits, descriptionDigest: 'abc' } };
    };
    const service = { ...consul, rules, scriptedWorkload: workload as ScriptedWorkload };
    return {
      home,
      apply: () => applyChange({ ...change, cluster: { ...change.cluster, service } }, { confirm }),
    };
  }

  test('a record counts only for the description that it was rehearsed with', async () => {
    const { home, apply } = describedScene({ scripts: {} });
    for (const descriptionDigest of ['edited', undefined]) {
      await writeRehearsalRecord(home, { ...record, descriptionDigest });
      await expect(apply()).rejects.toThrow('another description');
    }
    await writeRehearsalRecord(home, { ...record, descriptionDigest: 'abc' });
    await apply();
  });

  test('no record counts without a workload', async () => {
    const { home, apply } = describedScene({});
    await writeRehearsalRecord(home, { ...record, descriptionDigest: 'abc' });
    await expect(apply()).rejects.toThrow('has no workload');
  });

  test('the image check of an adopted cluster needs no workload', async () => {
    const { home, apply } = describedScene({}, { upgrade: { from: null, to, adopted: '1/r/prod' } });
    await writeRehearsalRecord(home, {
      ...record,
      from: null,
      adopted: '1/r/prod',
      descriptionDigest: 'abc',
    });
    await apply();
  });
});

describe('approval', () => {
  test('a declined change is not applied', async () => {
    const { change, applied } = scene({ upgrade: null });
    await expect(applyChange(change, { confirm: () => Promise.resolve(false) })).rejects.toMatchObject({
      kind: 'declined',
    });
    expect(applied).toEqual([]);
  });

  test('a cluster that changes during the confirmation prompt is not touched', async () => {
    const { change } = scene({ upgrade: null }, { ...basis, state: 'later' });
    await expect(applyChange(change, { confirm })).rejects.toMatchObject({ reasons: ['stale-plan'] });
  });

  async function savedPlan(): Promise<string> {
    const { change, home } = scene();
    const out = join(home, 'plan.json');
    expect(await planChange(change, { out })).toMatchObject({ hasChanges: true });
    return out;
  }

  test('a saved plan is applied without confirmation', async () => {
    const { change, applied } = scene({ upgrade: null });
    await applyChange(change, { saved: await savedPlan(), confirm: () => Promise.resolve(false) });
    expect(applied).toHaveLength(1);
  });

  test.each([{ cluster: 'x' }, { definition: 'x' }, { image: 'x' }, { state: null }, { instances: ['i-2'] }])(
    'a saved plan is stale after %j',
    async (changes) => {
      const { change, applied } = scene({ upgrade: null, basis: { ...basis, ...changes } });
      await expect(applyChange(change, { saved: await savedPlan(), confirm })).rejects.toMatchObject({
        reasons: ['stale-plan'],
      });
      expect(applied).toEqual([]);
    },
  );

  test('a saved plan continues an apply that was interrupted before its run began', async () => {
    const saved = await savedPlan();
    const later = { upgrade: null, basis: { ...basis, state: 'later' } };
    await applyChange(scene({ ...later, unfinishedPlan: digestOf(basis) }).change, { saved, confirm });
    await expect(
      applyChange(scene({ ...later, unfinishedPlan: 'other' }).change, { saved, confirm }),
    ).rejects.toMatchObject({ reasons: ['stale-plan'] });
  });

  test('a saved plan resumes its own run, but not that of another definition', async () => {
    const saved = await savedPlan();
    const midway = { ...basis, state: 'later', instances: ['i-2'] };
    await applyChange(scene({ upgrade: null, isResume: true, basis: midway }).change, { saved, confirm });
    const other = scene({ upgrade: null, isResume: true, basis: { ...midway, definition: 'x' } });
    await expect(applyChange(other.change, { saved, confirm })).rejects.toMatchObject({
      reasons: ['stale-plan'],
    });
  });
});

test('a hint repeats only the settings that its command takes', () => {
  const options = { region: 'eu-west-1', keyPair: 'ci', via: 'ops@bastion' };
  const hints = definedHints(
    { args: [], options, environment: {} },
    { cluster: 'orders', environment: 'prod' },
  );
  expect(['build', 'rehearse', 'upgrade'].map((command) => hints.other(command).text)).toEqual([
    'npx moult build prod --cluster orders --region eu-west-1',
    'AWS_REGION=eu-west-1 MOULT_KEY_PAIR=ci npx moult rehearse prod --cluster orders',
    'npx moult apply prod --cluster orders --region eu-west-1 --key-pair ci --via ops@bastion',
  ]);
});

test('a hint to repair the cluster does not apply the pending edits', () => {
  const { hints } = scene().change.cluster;
  expect(hints.by('orders-3.5.16-a', 'create').text).toBe('npx moult repair prod --cluster orders');
  expect(hints.other('create').text).toBe('npx moult apply prod --cluster orders');
});
