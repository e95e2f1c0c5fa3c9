import { buildDrillReport, type DrillParts, type DrillStep } from '@moult/report/internal';
import { beforeEach, expect, test } from 'vitest';
import { FakeCluster } from './test-support/fake-cluster.js';

let cluster: FakeCluster;

beforeEach(() => {
  cluster = new FakeCluster();
});

const judge = (steps: readonly DrillStep[]) => buildDrillReport({ steps } as DrillParts, []).verdict;

/** Plays the story, and returns the only cause of its failure. */
async function playFailing(): Promise<string> {
  const { kind, causes } = judge(await cluster.play());
  expect([kind, causes.length]).toEqual(['failed', 1]);
  return causes[0]?.says ?? '';
}

function describeSteps(steps: readonly DrillStep[]): string[] {
  return steps.map((step) =>
    step.kind === 'skipped'
      ? `${step.name}: skipped, because ${step.because}`
      : `${step.name}: ${step.actions.map(({ text }) => text).join('; ')}`,
  );
}

test('a cluster that recovers from every fault passes', async () => {
  const steps = await cluster.play();
  expect(judge(steps)).toEqual({ kind: 'passed', causes: [] });
  expect(describeSteps(steps)).toEqual([
    'start the application: logins are issued for writer and leaver',
    'terminate an instance: the instance of kv-2 is terminated; moult replace kv-2',
    'cut the power while a member is out: the instance of kv-1 is terminated; the instance of kv-2 loses power; moult replace kv-1; moult replace kv-2',
    "damage one member's data: the data of kv-2 is damaged; moult replace kv-2 --rebuild",
    'rotate the certificates: moult renew-certificates; the applications get the new CA, as advised; the application is restarted, as advised; moult renew-certificates --applications-ready',
    'rotate the passwords: moult renew-certificates --passwords',
    'take a backup: moult backup',
    'revoke one login, and issue another: joiner gets a login; moult access end leaver',
    "damage every member's data, and restore: the data of every member is damaged; moult backup list; moult restore; joiner gets new files, as advised",
  ]);
  expect(cluster.clock.timers).toBe(0);
});

test('each step has its time to recover and its write pause', async () => {
  const [, terminated, twice] = await cluster.play();
  expect(terminated).toMatchObject({ recoveryMs: 2_000, writePauseMs: 200 });
  expect(twice?.kind === 'played' && twice.writePauseMs).toBeCloseTo(2_200, -3);
});

test('a write that one replica lacks after a repair fails the drill', async () => {
  cluster.afterCommand('replace', () => void cluster.replicas.get('kv-2')?.delete('key-0000001'));
  expect(await playFailing()).toMatch(
    /terminate an instance: .*1 of \d+ written keys are missing from a replica; the first, key-0000001, is on kv-1, kv-3/,
  );
});

test.each([1, 2, 3, 4, 5, 6])(
  'the write %i before the last, lost everywhere, is not hidden by a delete',
  async (back) => {
    cluster.afterCommand('replace', ({ args }) => {
      const key = args.includes('kv-1') ? [...(cluster.replicas.get('kv-3') ?? [])].at(-back) : undefined;
      for (const keys of cluster.replicas.values()) keys.delete(key ?? '');
      return undefined;
    });
    expect(await playFailing()).toMatch(/cut the power.*1 of \d+ written keys are missing/);
  },
);

test('a login that a restore drops without a word fails the drill', async () => {
  cluster.afterCommand('restore', () => ({ said: [] }));
  expect(await playFailing()).toContain('joiner was not revoked, but is not listed');
});

test('a cure that is advised as a command on the node is followed', async () => {
  const cure = { command: 'ssh', args: ['kv-2', '--', 'cure'], text: 'moult ssh kv-2 -- cure' };
  const { replace } = cluster.commands;
  cluster.commands['ssh'] = (step, say) => replace?.(step, say);
  cluster.commands['replace'] = (step, say) =>
    step.args.includes('--rebuild') ? { exitCode: 4, next: cure } : replace?.(step, say);
  expect(judge(await cluster.play()).kind).toBe('passed');
});

test('a deleted key that returns on one replica fails the drill', async () => {
  cluster.afterCommand('backup', () => void cluster.replicas.get('kv-3')?.add('key-0000002'));
  expect(await playFailing()).toMatch(/take a backup: .*1 of \d+ deleted keys are present; .* is on kv-3/);
});

test('a listed login that cannot write fails the drill, although it is advised to issue it again', async () => {
  cluster.afterCommand('restore', () => void cluster.listed.add('joiner'));
  expect(await playFailing()).toContain('joiner is listed, but cannot write: wrong password');
});

test('a revoked login that a restore revives fails the drill', async () => {
  cluster.afterCommand('restore', () => void cluster.logins.set('2', 'leaver'));
  expect(await playFailing()).toContain('leaver is revoked, but can write');
});

test('an application that a restore cuts off fails the drill', async () => {
  cluster.afterCommand('restore', () => void (cluster.oldestServed = cluster.clientsOpened + 1));
  expect(await playFailing()).toContain(
    'the application works (0 requests succeeded; last error: the client is too old)',
  );
});

test('the application is restarted if the restore asks for that', async () => {
  cluster.service = { ...cluster.service, backup: { clientRestart: 'Restart the clients.' } };
  cluster.afterCommand('restore', (_, say) => {
    cluster.oldestServed = cluster.clientsOpened + 1;
    say('Restart the clients.');
    return undefined;
  });
  expect(judge(await cluster.play()).kind).toBe('passed');
});

test('a rotation that changes the CA without a pause fails the drill', async () => {
  cluster.commands['renew-certificates'] = () => void (cluster.signer = cluster.authority = 'new');
  expect(await playFailing()).toContain('last error: unknown authority');
});

test('the writes that a restore loses without announcing it fail the drill', async () => {
  cluster.afterCommand('restore', () => ({ announced: [] }));
  expect(await playFailing()).toMatch(/and restore: .*written keys are missing from a replica/);
});

test('a write from before the backup that a restore loses fails the drill', async () => {
  cluster.afterCommand('restore', () => {
    for (const keys of cluster.replicas.values()) keys.delete('key-0000001');
    return undefined;
  });
  expect(await playFailing()).toContain('the first, key-0000001, is on no replica');
});

test('advice that goes in circles fails the drill, and the later steps are skipped', async () => {
  cluster.commands['replace'] = () => ({ exitCode: 4 });
  const steps = await cluster.play();
  expect(judge(steps).causes[0]?.says).toContain('the advice does not end');
  expect(describeSteps(steps).at(-1)).toContain('skipped, because an earlier step has not passed');
});

test('a repair that reports success and is advised again fails the drill', async () => {
  cluster.commands['replace'] = () => undefined;
  expect(await playFailing()).toContain('has reported success, and is advised again: moult replace kv-2');
});

test('a revoked login that works fails the drill, although every other attempt times out', async () => {
  let attempts = 0;
  cluster.commands['access'] = () => void cluster.listed.delete('leaver');
  cluster.isTimedOut = ({ password }) =>
    password === '2' && !cluster.listed.has('leaver') && (attempts += 1) % 2 === 1;
  expect(await playFailing()).toContain('leaver is revoked, but can write');
});

test('a write that is lost while the restore is still running fails the drill', async () => {
  cluster.lingerMs.set('restore', 10_000);
  cluster.afterCommand('restore', () => {
    const keys = cluster.replicas.get('kv-3');
    cluster.clock.after(5_000, () => keys?.delete([...keys].at(-1) ?? ''));
    return undefined;
  });
  expect(await playFailing()).toMatch(/and restore: .*1 of \d+ written keys are missing/);
});

test('a backup that is dated before its command fails the drill', async () => {
  cluster.backdateMs = 3_000;
  expect(await playFailing()).toContain('the backup is not older than its command');
});

test('a rotation that changes no password fails the drill', async () => {
  cluster.afterCommand('renew-certificates', () => void cluster.secrets.set('password', 'old'));
  expect(await playFailing()).toMatch(/rotate the passwords: .*changed: no stored secret/);
});

test('a rotation after which the members keep their certificates fails the drill', async () => {
  cluster.afterCommand('renew-certificates', () => void (cluster.signer = 'old'));
  expect(await playFailing()).toContain('a client with only the old CA can write');
});

test('a rotation may keep the CA, as long as it is published', async () => {
  cluster.afterCommand('renew-certificates', () => void (cluster.signer = cluster.authority = 'old'));
  expect(judge(await cluster.play()).kind).toBe('passed');
});

test('an application that is locked out for minutes during a repair fails the drill', async () => {
  cluster.lingerMs.set('replace', 120_000);
  cluster.afterCommand('replace', () => {
    cluster.oldestServed = Infinity;
    cluster.clock.after(90_000, () => (cluster.oldestServed = 0));
    return undefined;
  });
  expect(await playFailing()).toMatch(/terminate an instance: .*the longest pause was 1 min 30 s/);
});

test('a login is issued again with the options that the advice has', async () => {
  cluster.afterCommand('restore', () => ({
    said: ['Run moult access issue joiner --prefix keys --days 7 soon.'],
  }));
  await cluster.play();
  expect(cluster.issuedWith.get('joiner')).toEqual(['--prefix', 'keys', '--days', '7']);
});

test('an unhealthy member without advice fails the drill', async () => {
  cluster.commands['replace'] = () => void cluster.faulty.set('kv-2', null);
  expect(await playFailing()).toContain('status advises no command: kv-2: unhealthy; next: none');
});

test('a data repair that stays owed fails the drill', async () => {
  const owed = { node: 'kv-2', state: 'due', because: 'it was out' } as const;
  cluster.afterCommand('replace', () => void (cluster.dataRepairs = [owed]));
  expect(await playFailing()).toContain('status advises no command: kv-2 owes a data repair (due)');
});

test('a command that fails and leaves the cluster healthy fails the drill', async () => {
  cluster.commands['backup'] = () => ({ exitCode: 1 });
  expect(await playFailing()).toContain('backup has not succeeded');
});

test('only the steps that the capabilities deny are skipped, each with its reason', async () => {
  cluster.service = { access: { logins: 'shared' } };
  cluster.canDelete = false;
  cluster.omissions.push({ name: 'delete keys', because: 'the workload has no delete' });
  const steps = await cluster.play();
  expect(judge(steps).kind).toBe('passed');
  expect(describeSteps(steps).slice(3)).toEqual([
    "damage one member's data: skipped, because the service cannot rebuild a member",
    'rotate the certificates: skipped, because the cluster has no certificates',
    'rotate the passwords: skipped, because the service has no passwords that Moult rotates',
    'take a backup: skipped, because the service has no backups',
    'revoke one login, and issue another: skipped, because all applications share one login',
    "damage every member's data, and restore: skipped, because the service has no backups",
    'delete keys: skipped, because the workload has no delete',
  ]);
});

test('an interrupt ends the drill without a verdict, and stops the application', async () => {
  cluster.afterCommand('replace', () => {
    cluster.stop.abort(new Error('interrupted'));
    return undefined;
  });
  await expect(cluster.play()).rejects.toThrow('interrupted');
  expect(cluster.clock.timers).toBe(0);
});
