import { readConsoleHostKeys, type InstanceSurvey, type SshSession } from '@moult/aws/internal';
import { sshRoute } from '../../account/ssh-route.js';
import { hostOf } from '../../account/host-of.js';
import type { Account } from '../cluster/account.js';
import type { AdoptedCluster } from '../cluster/record.js';
import { readAllRoots, type RememberedRoot } from '../cluster/root-history.js';
import { confirmHostKeys, type HostKeyOptions, type UnknownMachine } from './confirm-host-keys.js';
import { enterMachine, type KeySource, loginFailure, type Target } from './enter-machine.js';
import type { Finding } from './finding.js';
import { instanceLabel } from './instances.js';
import { findKnownHostKeys } from './known-host-keys.js';

/** Default users of Debian, Ubuntu, Amazon Linux and Red Hat, older Debian, and Rocky images. */
const usualUsers = ['admin', 'ubuntu', 'ec2-user', 'debian', 'rocky'];

/** Deadline for the console output (ms). It usually takes a second, and longer on a busy host. */
const consoleMs = 30_000;

/** The login options of the command. */
export interface MachineLoginOptions extends HostKeyOptions {
  /** The SSH user; null to try the default users of common distributions. */
  readonly user: string | null;
  readonly reachedAt: AdoptedCluster['login']['reachedAt'];
}

/** A machine with an open SSH session. */
export interface OpenMachine {
  readonly instance: InstanceSurvey;
  readonly session: SshSession;
}

/** The instances with an open SSH session, and an explanation of each failed login. */
export interface Opened {
  readonly machines: readonly OpenMachine[];
  readonly findings: readonly Finding[];
}

/**
 * Logs in to machines for the first time. Host keys come from the operator's `known_hosts`, an earlier adoption or the EC2 console, else from the machine itself
 * after the operator confirms the fingerprint. No login uses an unverified key.
 */
export async function openMachines(
  account: Account,
  instances: readonly InstanceSurvey[],
  asked: MachineLoginOptions,
): Promise<Opened> {
  const targets = await resolveTargets(account, instances, asked);
  // A survey also works without access to the state bucket. The keys then need another source.
  const { roots } = await readAllRoots(account).catch(() => ({ roots: [] }));
  const sources = new Map(instances.map((one) => [one.id, sourcesFor(account, one, roots)]));
  const signal = account.interrupts.first;
  const unknown: UnknownMachine[] = [];
  const results: Opened[] = [];
  // The first successful user is used for the remaining machines, because servers ban clients that try many users.
  let users = asked.user === null ? usualUsers : [asked.user];
  const open = async (instance: InstanceSurvey, keys: readonly KeySource[]): Promise<void> => {
    const target = targets.get(instance.id);
    if (target === undefined) {
      results.push(opened(account, instance, new Error('it has no address to log in to')));
      return;
    }
    const entered = await enterMachine({ target, users, signal }, keys);
    if (entered === 'unknown-key') unknown.push({ instance, target });
    else results.push(opened(account, instance, entered));
    if (!(entered instanceof Error) && entered !== 'unknown-key') users = [entered.target.user];
  };
  for (const instance of instances) await open(instance, sources.get(instance.id) ?? []);
  const { confirmed, findings } = await confirmHostKeys(unknown, asked, account);
  for (const { instance, key } of confirmed) await open(instance, [() => Promise.resolve([key])]);
  return {
    machines: instances.flatMap(({ id }) =>
      results.flatMap(({ machines }) => machines.filter(({ instance }) => instance.id === id)),
    ),
    findings: [...results.flatMap((one) => one.findings), ...findings],
  };
}

async function resolveTargets(
  account: Account,
  instances: readonly InstanceSurvey[],
  { reachedAt }: MachineLoginOptions,
): Promise<ReadonlyMap<string, Target>> {
  const auth = await account.login(instances[0]?.keyPair ?? null);
  const route = sshRoute({ ...account, user: '', auth, reachedAt });
  const addressOf = hostOf(route.reachedAt);
  return new Map(
    instances.flatMap((instance) => {
      const host = addressOf(instance);
      const target = { ...route.login, name: instanceLabel(instance) };
      return host === undefined ? [] : [[instance.id, { ...target, host }] as const];
    }),
  );
}

/** The sources of a machine's host keys, the operator's `known_hosts` first. */
function sourcesFor(
  { environment, clients }: Account,
  instance: InstanceSurvey,
  roots: readonly RememberedRoot[],
): readonly KeySource[] {
  const { id, privateAddress, publicAddress } = instance;
  const hosts = [publicAddress, privateAddress].flatMap((one) => one ?? []);
  // Starts reading the console output now, so that the consoles of all instances are read concurrently.
  const console = readConsoleHostKeys(clients.ec2Reads, id, { deadlineMs: consoleMs }).catch(() => []);
  const pinned = roots.flatMap(({ volume, hostKeys }) => (volume === instance.root ? hostKeys : []));
  return [() => findKnownHostKeys(hosts, environment), () => Promise.resolve(pinned), () => console];
}

function opened(account: Account, instance: InstanceSurvey, entered: Error | SshSession): Opened {
  if (!(entered instanceof Error)) return { machines: [{ instance, session: entered }], findings: [] };
  return { machines: [], findings: [loginFailure(instance, entered, account)] };
}
