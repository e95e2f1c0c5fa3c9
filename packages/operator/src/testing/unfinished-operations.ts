import { breakNode } from '@moult/rolling-upgrade/simulator';
import type { Operation } from '../state/operation.js';
import { recordCleanup } from '../state/records.js';
import { writeSecretsNote, readSecretsNote } from '../state/secrets-note.js';
import { recordsOf } from '../provisioned/session/cluster-session.js';
import { type CommandEnd, SimulatedOperator } from './simulated-operator.js';

/** Creates a cluster that was upgraded from version 1 to 2, is not finalized, and has a backup. */
export async function createUpgradedCluster(
  nodes = 3,
  mostNodes: number = nodes,
): Promise<SimulatedOperator> {
  const operator = new SimulatedOperator(nodes, mostNodes);
  operator.edit({ version: '2' });
  for (const line of ['apply', 'backup']) {
    const { exitCode, said } = await operator.run(line);
    if (exitCode !== 0) throw new Error(said.slice(-600));
  }
  return operator;
}

/** Runs a command, and calls `act` when it first reaches `step`. Default: it is interrupted there. */
export async function runUntil(
  operator: SimulatedOperator,
  line: string,
  step: string,
  act: () => void = () => operator.interrupt(),
): Promise<CommandEnd> {
  const progress = { isReached: false };
  operator.onStep = (reached) => {
    if (reached !== step || progress.isReached) return;
    progress.isReached = true;
    act();
  };
  const end = await operator.run(line);
  operator.onStep = () => undefined;
  if (!progress.isReached) throw new Error(`${line} did not reach ${step}:\n${end.said.slice(-600)}`);
  return end;
}

/** Runs a command whose first new member hangs until the run has halted. */
export async function runUntilHalt(operator: SimulatedOperator, line: string): Promise<CommandEnd> {
  const { world } = operator.scenario;
  const end = await runUntil(operator, line, 'start-service', () => {
    const newest = [...world.cloud.machines.values()].findLast(({ service }) => service === 'running');
    if (newest !== undefined) newest.lost = true;
  });
  for (const { name } of world.nodes) world.mend(name);
  return end;
}

/** Terminates every instance, and waits until EC2 lists none. */
export function terminateInstances({ scenario }: SimulatedOperator): void {
  const { cloud, time, profile } = scenario.world;
  for (const machine of cloud.machines.values()) cloud.end(machine);
  time.pass(4 * (profile.stopMs + profile.staleMs));
}

/** Leaves an operation unfinished on a cluster of {@link createUpgradedCluster}. */
type Interruption = (operator: SimulatedOperator) => Promise<unknown>;

/** One way to leave each operation unfinished. A resize needs a cluster with room for five nodes. */
export const interruptions: Readonly<Record<Operation['kind'], Interruption>> = {
  creation: (operator) => {
    terminateInstances(operator);
    return runUntil(operator, 'apply', 'attach-volume');
  },
  'resize-cleanup': ({ account }) => recordCleanup(recordsOf(account.session), 'pending'),
  upgrade: (operator) => {
    operator.edit({ version: '3' });
    return runUntil(operator, 'apply', 'retire-old');
  },
  rollback: (operator) => runUntil(operator, 'rollback', 'retire-old'),
  restart: (operator) => runUntil(operator, 'restart', 'take-down'),
  repair: (operator) => {
    breakNode(operator.scenario, 'kv-2', 'terminated');
    return runUntil(operator, 'repair', 'attach-volume');
  },
  resize: (operator) => {
    operator.edit({ nodes: 5 });
    return runUntil(operator, 'apply', 'add-member');
  },
  restore: (operator) => runUntil(operator, 'restore', 'load'),
  finalization: (operator) => runUntil(operator, 'finalize', 'finalize'),
  rotation: (operator) => runUntilHalt(operator, 'renew-certificates'),
  passwords: (operator) => runUntil(operator, 'renew-certificates --passwords', 'passwords'),
  'expired-certificates': async ({ account }) => {
    const records = recordsOf(account.session);
    await writeSecretsNote(records, { ...(await readSecretsNote(records)), expired: 'restart' });
  },
  settings: (operator) => {
    operator.edit({ clusterSettings: { limit: 2 } });
    return runUntil(operator, 'apply', 'restart kv-2');
  },
};

/** The service versions of the running members. */
export async function readVersions({ scenario }: SimulatedOperator): Promise<readonly string[]> {
  const { members } = (await scenario.observe()).service;
  return members.flatMap(({ answer }) => (answer.kind === 'answered' ? [answer.version] : []));
}
