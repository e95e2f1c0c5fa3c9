import { CommandFailed } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { processFrontend } from '../program/frontend.js';
import { onAbort } from '../program/interrupts.js';
import { reportOutcome } from '../program/outcome.js';
import type { CommandHints } from '../render/command-hints.js';
import { reportRunEnd } from '../render/describe-run-end.js';
import { definedConsul } from '../testing/defined-consul.js';
import { resolved } from '../testing/definitions.js';
import { CommandRunner } from './command-runner.js';
import type { ClusterCaller } from './command.js';
import { createClusterCommands } from './defined-cluster.js';
import { withProvisionedOptions } from './open-command.js';

const caller: ClusterCaller = {
  name: 'consul',
  environment: 'prod',
  load: () => Promise.resolve(definedConsul(resolved(), '.')),
  openFrontend: (signal) => ({
    ...processFrontend(),
    say: () => undefined,
    openInterrupts: () => onAbort(signal),
  }),
  confirm: () => Promise.resolve(false),
};
const createRunner = () => new CommandRunner(caller);

test('a run that stops rejects with its reasons, its next step and its report', async () => {
  const reports = [{ run: 'r', json: 'report.json', html: 'report.html' }];
  const stopped = createRunner().run('apply', {}, ({ cluster, frontend }) => {
    const runner = { say: frontend.say, frontend, hints: cluster.hints };
    const exitCode = reportRunEnd(runner, { kind: 'paused', because: 'lunch\nreason: busy' }, '');
    frontend.onResult({ reports });
    return Promise.resolve(exitCode);
  });
  await expect(stopped).rejects.toMatchObject({
    name: 'ClusterError',
    reasons: ['paused'],
    exitCode: 3,
    next: { command: 'resume', text: expect.stringMatching(/^npx moult resume prod /) as string },
    result: { runs: [], reports },
  });
});

test('a refusal names the command of a defined cluster, not that of a release', async () => {
  const refused = createRunner().run('status', {}, ({ cluster }) =>
    Promise.reject(CommandFailed.of('no-cluster', 4, 'There is none.', cluster.hints.other('create'))),
  );
  await expect(refused).rejects.toMatchObject({
    reasons: ['no-cluster'],
    exitCode: 4,
    next: { command: 'apply' },
  });
});

test('a next step has its operands and flags, and no command if it is for another environment', async () => {
  const refuse = (suggest: (hints: CommandHints) => string) =>
    createRunner().run(['restore', '20260102-030405', { from: 'staging' }], {}, ({ cluster }) =>
      Promise.reject(CommandFailed.of('busy', 4, 'Refused.', suggest(cluster.hints))),
    );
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
  const runner = createRunner();
  const order: string[] = [];
  let closed: Promise<unknown> | undefined;
  const running = runner.run('apply', {}, async ({ frontend }) => {
    using interrupts = frontend.openInterrupts(frontend.say);
    order.push(interrupts.readStopRequest());
    closed = runner.close().then(() => order.push('closed'));
    await new Promise((done) => setImmediate(done));
    order.push(interrupts.readStopRequest());
    reportOutcome({ say: frontend.say, frontend }, { lines: [], reasons: ['interrupted'] });
    return 130;
  });
  await expect(running).rejects.toMatchObject({ reasons: ['interrupted'], exitCode: 130 });
  await closed;
  await expect(runner.run('status', {}, () => Promise.resolve(order.push('later')))).rejects.toMatchObject({
    exitCode: 130,
  });
  expect(order).toEqual(['none', 'safe-point', 'closed']);
});

test('a failure of the front end stops a command at its safe point, and becomes its error', async () => {
  const cause = new Error('the log is full');
  const runner = new CommandRunner({
    ...caller,
    openFrontend: (signal, fail) => ({ ...caller.openFrontend(signal, fail), say: () => fail(cause) }),
  });
  const stopRequests: string[] = [];
  const running = runner.run('apply', {}, ({ frontend }) => {
    using interrupts = frontend.openInterrupts(frontend.say);
    frontend.say('a node is down');
    stopRequests.push(interrupts.readStopRequest());
    return Promise.resolve(130);
  });
  await expect(running).rejects.toMatchObject({ name: 'ClusterError', cause });
  expect(stopRequests).toEqual(['safe-point']);
});

test("a rehearsal's commands never prompt for the expiry of the credentials", async () => {
  const credentials = { accessKeyId: 'a', secretAccessKey: 'b', sessionToken: 'c' };
  const throwaway = {
    cloud: { client: { region: 'us-east-1', credentials } },
  } as Required<ClusterCaller>['throwaway'];
  const terminal = vi.fn();
  await new CommandRunner({ ...caller, throwaway }).run('apply', {}, (command) =>
    withProvisionedOptions({ ...command, frontend: { ...command.frontend, terminal } }, () =>
      Promise.resolve(0),
    ),
  );
  expect(terminal).not.toHaveBeenCalled();
});

test('the hint that repeats a command has its operands and flags', async () => {
  const lines: string[] = [];
  const load = (_: string, words: readonly string[]) =>
    Promise.reject(new Error(String(lines.push(words.join(' ')))));
  const cluster = createClusterCommands({ ...caller, load });
  await Promise.allSettled([
    cluster.restore('20260102-030405', { from: 'staging' }),
    cluster.restore(),
    cluster.deleteBackup('20260102-030405'),
    cluster.renewCertificates('undo'),
    cluster.renewCertificates(),
    cluster.replace(['kv-1', 'kv-2'], { rebuild: true }),
  ]);
  expect(lines).toEqual([
    'restore 20260102-030405 --from=staging',
    'restore',
    'backup delete 20260102-030405',
    'renew-certificates --undo',
    'renew-certificates',
    'replace kv-1 kv-2 --rebuild',
  ]);
});
