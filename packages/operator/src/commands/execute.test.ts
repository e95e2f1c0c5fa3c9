import { CommandFailed } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { describeStep, type NextStep } from '@moult/service/internal';
import { locateByDefinition, type ThrowawayAccess } from '../locate/by-definition.js';
import { onAbort } from '../messages/interrupts.js';
import { CommandStopped } from '../messages/outcome.js';
import type { CommandHints } from '../messages/command-hints.js';
import { createRunStop } from '../messages/describe-run-end.js';
import { definedConsul } from '../testing/defined-consul.js';
import { resolved } from '../testing/definitions.js';
import { applyCommand } from './apply/index.js';
import { type ClusterCaller, createClusterCommands } from './cluster.js';
import type { Implementation } from './command.js';
import { execute } from './execute.js';
import { restoreCommand } from './restore/index.js';
import { createTestFrontend } from '../testing/test-frontend.js';

const caller: ClusterCaller = {
  name: 'consul',
  environment: 'prod',
  locate: () => Promise.resolve(locateByDefinition(definedConsul(resolved(), '.'))),
  openFrontend: (signal) => ({
    ...createTestFrontend(),
    say: () => undefined,
    openInterrupts: () => onAbort(signal),
  }),
  confirm: () => Promise.resolve(false),
};

type Run = NonNullable<Implementation<object, void>['runOnDefinition']>;

/** `apply` with another implementation. */
const implement = (runOnDefinition: Run) => ({
  ...applyCommand,
  load: () => Promise.resolve({ runOnDefinition }),
});

test('a run that stops rejects with its reasons, its next step and its report', async () => {
  const reports = [{ run: 'r', json: 'report.json', html: 'report.html' }];
  const command = implement((cluster, _, frontend) => {
    frontend.onResult({ reports });
    throw createRunStop(cluster, { kind: 'paused', because: 'lunch\nreason: busy' }, describeStep(''));
  });
  await expect(execute(command, {}, caller)).rejects.toMatchObject({
    name: 'ClusterError',
    reasons: ['paused'],
    exitCode: 3,
    next: { command: 'resume', text: expect.stringMatching(/^npx moult resume prod /) as string },
    result: { runs: [], reports },
  });
});

test('a refusal names the command of a defined cluster, not that of a release', async () => {
  const command = implement(({ hints }) =>
    Promise.reject(CommandFailed.of('no-cluster', 4, 'There is none.', hints.other('create'))),
  );
  await expect(execute(command, {}, caller)).rejects.toMatchObject({
    reasons: ['no-cluster'],
    exitCode: 4,
    next: { command: 'apply' },
  });
});

test('a next step has its operands and flags, and no command if it is for another environment', async () => {
  const refuse = (suggest: (hints: CommandHints) => NextStep) => {
    const { load } = implement(({ hints }) =>
      Promise.reject(CommandFailed.of('busy', 4, 'Refused.', suggest(hints))),
    );
    return execute({ ...restoreCommand, load }, { id: '20260102-030405', from: 'staging' }, caller);
  };
  await expect(refuse((hints) => hints.other('replace', 'kv-1 kv-2 --rebuild'))).rejects.toMatchObject({
    next: { command: 'replace', args: ['kv-1', 'kv-2', '--rebuild'] },
  });
  await expect(refuse((hints) => hints.again)).rejects.toMatchObject({
    next: { command: 'restore', args: ['20260102-030405', '--from=staging'] },
  });
  await expect(refuse((hints) => hints.within('staging').other('backup', 'list'))).rejects.toMatchObject({
    next: { command: null, args: [] },
  });
});

test('close stops a running command at its safe point, waits for it, and refuses later ones', async () => {
  const cluster = createClusterCommands(caller);
  const order: string[] = [];
  let closed: Promise<unknown> | undefined;
  const command = implement(async (_cluster, _request, frontend) => {
    using interrupts = frontend.openInterrupts(frontend.say);
    order.push(interrupts.readStopRequest());
    closed = cluster.close().then(() => order.push('closed'));
    await new Promise((done) => setImmediate(done));
    order.push(interrupts.readStopRequest());
    throw new CommandStopped('interrupted', { lines: [], reasons: ['interrupted'] });
  });
  const load = vi.spyOn(applyCommand, 'load').mockImplementationOnce(command.load);
  await expect(cluster.apply()).rejects.toMatchObject({ reasons: ['interrupted'], exitCode: 130 });
  await closed;
  await expect(cluster.apply()).rejects.toMatchObject({ exitCode: 130 });
  expect(order).toEqual(['none', 'safe-point', 'closed']);
  expect(load).toHaveBeenCalledOnce();
});

test('a failure of the front end stops a command at its safe point, and becomes its error', async () => {
  const cause = new Error('the log is full');
  const failing: ClusterCaller = {
    ...caller,
    openFrontend: (signal, fail) => ({ ...caller.openFrontend(signal, fail), say: () => fail(cause) }),
  };
  const stopRequests: string[] = [];
  const command = implement((_cluster, _request, frontend) => {
    using interrupts = frontend.openInterrupts(frontend.say);
    frontend.say('a node is down');
    stopRequests.push(interrupts.readStopRequest());
    throw new CommandStopped('interrupted', { lines: [] });
  });
  await expect(execute(command, {}, failing)).rejects.toMatchObject({ name: 'ClusterError', cause });
  expect(stopRequests).toEqual(['safe-point']);
});

test("a rehearsal's commands never prompt for the expiry of the credentials", async () => {
  const credentials = { accessKeyId: 'a', secretAccessKey: 'b', sessionToken: 'c' };
  const throwaway = { cloud: { client: { region: 'us-east-1', credentials } } } as ThrowawayAccess;
  const terminal = vi.fn();
  const command = { ...applyCommand, load: () => Promise.resolve({ runInAccount: () => Promise.resolve() }) };
  await execute(
    command,
    {},
    {
      ...caller,
      locate: () => Promise.resolve(locateByDefinition(definedConsul(resolved(), '.'), throwaway)),
      openFrontend: (signal, fail) => ({ ...caller.openFrontend(signal, fail), terminal }),
    },
  );
  expect(terminal).not.toHaveBeenCalled();
});

test('the hint that repeats a command has its operands and flags', async () => {
  const lines: string[] = [];
  const locate: ClusterCaller['locate'] = (_, words) =>
    Promise.reject(new Error(String(lines.push(words.join(' ')))));
  const cluster = createClusterCommands({ ...caller, locate });
  for (const run of [
    () => cluster.restore('20260102-030405', { from: 'staging' }),
    () => cluster.restore(),
    () => cluster.deleteBackup('20260102-030405'),
    () => cluster.renewCertificates('undo'),
    () => cluster.renewCertificates(),
    () => cluster.replace(['kv-1', 'kv-2'], { rebuild: true }),
  ])
    await expect(run()).rejects.toThrow();
  expect(lines).toEqual([
    'restore 20260102-030405 --from=staging',
    'restore',
    'backup delete 20260102-030405',
    'renew-certificates --undo',
    'renew-certificates',
    'replace kv-1 kv-2 --rebuild',
  ]);
});
