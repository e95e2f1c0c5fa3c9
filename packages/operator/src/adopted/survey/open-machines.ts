import { hostKeysShown, type InstanceSurvey, type SshSession } from '@moult/aws';
import { sshRoute } from '../../account/ssh-route.js';
import { hostOf } from '../../account/host-of.js';
import type { Account } from '../cluster/account.js';
import type { AdoptedCluster } from '../cluster/record.js';
import { confirmHostKeys, type KeysAsked, type UnknownMachine } from './confirm-host-keys.js';
import { enterMachine, type KeySource, notOpened, type Target } from './enter-machine.js';
import type { Finding } from './finding.js';
import { instanceLabel } from './instances.js';
import { knownHostKeys } from './known-host-keys.js';

/** Users that the images of distributions log in with: Debian, Ubuntu, Amazon Linux and Red Hat, Debian's older ones, Rocky. */
const usualUsers = ['admin', 'ubuntu', 'ec2-user', 'debian', 'rocky'];

/** EC2 answers within a second, on a busy host later (ms). */
const consoleMs = 30_000;

/** How machines are reached, as it was typed. */
export interface LoginAsked extends KeysAsked {
  /** Null: the usual ones are tried. */
  readonly user: string | null;
  readonly reachedAt: AdoptedCluster['login']['reachedAt'];
}

/** A machine that let us in. */
export interface OpenMachine {
  readonly instance: InstanceSurvey;
  readonly session: SshSession;
}

/** Machines that let us in, and why others did not. */
export interface Opened {
  readonly machines: readonly OpenMachine[];
  readonly findings: readonly Finding[];
}

/**
 * Logs in to machines that Moult has never seen. Their host keys come from the operator's `known_hosts`, else from the console, else from the
 * machine itself, and then a person compares them: no other machine is logged in to.
 */
export async function openMachines(
  account: Account,
  instances: readonly InstanceSurvey[],
  asked: LoginAsked,
): Promise<Opened> {
  const targets = await targetsOf(account, instances, asked);
  const sources = new Map(instances.map((one) => [one.id, sourcesFor(account, one)]));
  const signal = account.interrupts.first;
  const unknown: UnknownMachine[] = [];
  const results: Opened[] = [];
  // The first one tells the user of all: a server shuts out whoever tries many.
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

async function targetsOf(
  account: Account,
  instances: readonly InstanceSurvey[],
  { reachedAt }: LoginAsked,
): Promise<ReadonlyMap<string, Target>> {
  const auth = await account.login(instances[0]?.keyPair ?? null);
  const way = sshRoute({ ...account, user: '', auth, reachedAt });
  const addressOf = hostOf(way.reachedAt);
  return new Map(
    instances.flatMap((instance) => {
      const host = addressOf(instance);
      const target = { ...way.login, name: instanceLabel(instance) };
      return host === undefined ? [] : [[instance.id, { ...target, host }] as const];
    }),
  );
}

/** Where the host keys of a machine are looked for, the operator's own word first. */
function sourcesFor({ environment, clients }: Account, instance: InstanceSurvey): readonly KeySource[] {
  const { id, privateAddress, publicAddress } = instance;
  const hosts = [publicAddress, privateAddress].flatMap((one) => one ?? []);
  // Begun at once, for all machines at the same time.
  const console = hostKeysShown(clients.ec2Reads, id, { deadlineMs: consoleMs }).catch(() => []);
  return [() => knownHostKeys(hosts, environment), () => console];
}

function opened(account: Account, instance: InstanceSurvey, entered: Error | SshSession): Opened {
  if (!(entered instanceof Error)) return { machines: [{ instance, session: entered }], findings: [] };
  return { machines: [], findings: [notOpened(instance, entered, account)] };
}
