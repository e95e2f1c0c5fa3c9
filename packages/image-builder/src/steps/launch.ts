import { DescribeInstancesCommand, type Instance } from '@aws-sdk/client-ec2';
import { dial, readHostKeys } from '@moult/aws';
import { isFatalAwsError, poll, type HostKey, type SshSession } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import type { BuildRun } from '../build/run.js';
import { runStep } from '../build/step.js';
import type { Access } from './access.js';
import { admit } from './admit.js';
import { overBastion } from './over-bastion.js';
import { runInstance } from './run-instance.js';
import { terminate } from './terminate.js';

/** A build instance with an open SSH session, verified against the host keys from its console output. */
export interface BuildInstance extends AsyncDisposable {
  readonly instanceId: string;
  readonly hostKeys: readonly HostKey[];
  readonly session: SshSession;
}

/** The parameters for launching a build or test instance. */
export interface Launch {
  /** `build` or `test`; used in step names. */
  readonly role: string;
  readonly imageId: string;
  readonly userData: string;
}

/** How long an instance may stay pending without any change in its state reason (ms). */
const runningMs = 300_000;

/** The overall launch limit (ms). A local cloud may first build its base image, and reports the progress in the state reason. */
const wholeMs = 3_600_000;

const consoleMs = 300_000;

/** The polling interval (ms). Five requests per second, for about half a minute, is well below EC2's sustained limit of twenty. */
const pollIntervalMs = 200;

const loginMs = 180_000;

/** Launches an instance, reads its host keys, opens the SSH port and logs in. The instance is terminated when the build ends. */
export async function launch(run: BuildRun, access: Access, what: Launch): Promise<BuildInstance> {
  const { settings, undo } = run;
  const context = { watch: settings.watch, log: run.log, signal: settings.signal };
  const instanceId = await runStep(context, `launch ${what.role} instance`, async () => {
    const id = await runInstance(run, access, what);
    const made = { what: `instance ${id}`, step: `terminate ${what.role} instance` };
    undo.add(made, () => terminate(settings.ec2, id));
    return id;
  });
  const host = await runStep(context, `start ${what.role} instance`, (tell) =>
    awaitRunning(run, instanceId, tell),
  );
  const hostKeys = await runStep(context, `read host keys of ${what.role} instance`, async (tell) => {
    const [keys, cidr] = await Promise.all([
      readHostKeys(settings.ec2, instanceId, {
        deadlineMs: consoleMs,
        everyMs: pollIntervalMs,
        signal: settings.signal,
        tell,
      }),
      admit({ ...settings, admit: access.admitted }, access.groupId, host),
    ]);
    run.log.write(`admitted ${cidr} to ${access.groupId}\n`);
    return keys;
  });
  const session = await runStep(context, `log in on ${what.role} instance`, (tell) =>
    dial(
      {
        name: instanceId,
        host,
        user: run.loaded.definition.user,
        auth: { kind: 'key', privateKey: access.privateKey },
        hostKeys,
        ...overBastion(settings),
      },
      { deadlineMs: loginMs, everyMs: pollIntervalMs, signal: settings.signal, tell },
    ),
  );
  return { instanceId, hostKeys, session, [Symbol.asyncDispose]: () => session[Symbol.asyncDispose]() };
}

async function awaitRunning(
  { settings, loaded }: BuildRun,
  instanceId: string,
  tell: (news: string) => void,
): Promise<string> {
  const instance = await poll<Instance>(
    async (abortSignal) => {
      const { Reservations = [] } = await settings.ec2.send(
        new DescribeInstancesCommand({ InstanceIds: [instanceId] }),
        { abortSignal },
      );
      const [found] = Reservations.flatMap(({ Instances = [] }) => Instances);
      const state = found?.State?.Name ?? 'not shown yet';
      if (found !== undefined && state === 'running') return { kind: 'done', value: found };
      const reason = found?.StateReason?.Message;
      requireNotStopped(instanceId, state, reason);
      // On EC2, the state reason often only repeats the state. A local cloud reports the build of its base image there.
      const because = reason === undefined || reason === state ? `${instanceId} is ${state}` : reason;
      return { kind: 'not-yet', because };
    },
    {
      what: `${instanceId} of type ${loaded.definition.instanceType} to run`,
      everyMs: pollIntervalMs,
      deadlineMs: runningMs,
      wholeMs,
      signal: settings.signal,
      tell,
      isFatal: (error) => error instanceof BuildRefused || isFatalAwsError(error),
    },
  );
  const host = instance.PublicIpAddress ?? instance.PrivateIpAddress;
  if (host === undefined) throw new BuildRefused('launch', `${instanceId} has no address.`);
  return host;
}

function requireNotStopped(instanceId: string, state: string, reason = 'no reason given'): void {
  if (!['shutting-down', 'terminated', 'stopping', 'stopped'].includes(state)) return;
  throw new BuildRefused('launch', `${instanceId} did not stay up: it is ${state} (${reason}).`);
}
