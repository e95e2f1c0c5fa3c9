import {
  type AdoptedNode,
  listResources,
  makeTrialMachine,
  type Pins,
  removeResource,
  tagKeys,
  trialEnvironment,
  tryImage,
} from '@moult/aws';
import type { Image } from '@moult/rolling-upgrade';
import { CommandFailed, type ExitCode } from '../program/command-failed.js';
import { lastAnswer } from '../program/last-answer.js';
import type { Account } from './cluster/account.js';
import { machineSessions } from './machine-sessions.js';
import type { AdoptedCluster } from './cluster/record.js';
import { withAdoptedLease } from './with-adopted-lease.js';
import { sayReasons } from '../program/reason.js';

/** What is left of a trial that was killed may be removed by whoever sweeps after this time (ms). */
const lifeMs = 2 * 3_600_000;

/** A machine that has not brought its service up by then (ms) does not do so by itself. */
const patienceMs = 300_000;

/** Between two looks (ms). */
const everyMs = 2_000;

/**
 * Boots an image beside the cluster, where it reaches no member, with a copy of a node's data, and says whether the service comes up on it by
 * itself. Everything that was made for that is removed again. 4 when it does not. Two at once would remove each other's machine.
 */
export function checkImage(account: Account, cluster: AdoptedCluster, image: Image): Promise<ExitCode> {
  return withAdoptedLease(account, { cluster, lease: 'check-image.json' }, (leased) =>
    checkAlone(leased, cluster, image),
  );
}

async function checkAlone(account: Account, cluster: AdoptedCluster, image: Image): Promise<ExitCode> {
  const { clients, say, interrupts } = account;
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error(`${cluster.name} has no node`);
  const trial = trialEnvironment(cluster.name);
  // Of one that was killed.
  await removeTrial(account, trial);
  try {
    say(`${image.name} boots with a copy of the data of ${node.name}, without access to the members`);
    const machine = await makeTrialMachine({
      ec2: clients.ec2,
      ec2Reads: clients.ec2Reads,
      node,
      image: image.id,
      tags: {
        Name: `check of ${image.name}`,
        [tagKeys.environment]: trial,
        [tagKeys.expires]: new Date(account.now().getTime() + lifeMs).toISOString(),
      },
      signal: interrupts.first,
    });
    const seen = await watch(account, cluster, { ...node, ...machine, name: 'trial' });
    say(seen.says);
    if (seen.isFit) return 0;
    sayReasons(account, 'image-check-failed');
    return 4;
  } finally {
    await removeTrial(account, trial);
  }
}

async function removeTrial({ clients }: Account, environment: string): Promise<void> {
  for (const thing of await listResources(clients.ec2Reads, environment))
    await removeResource(clients.ec2, thing);
}

/** Tries until the service runs on its data, does not, or time is over. */
async function watch(
  account: Account,
  { unit, login }: Pick<AdoptedCluster, 'login' | 'unit'>,
  node: AdoptedNode,
): Promise<{ readonly isFit: boolean; readonly says: string }> {
  const { interrupts } = account;
  // Its keys are read from its console, and nobody needs them afterwards.
  const nothingKept: Pins = { keysOf: () => Promise.resolve(null), pin: (_, keys) => Promise.resolve(keys) };
  await using sshPool = await machineSessions(account, { login }, nothingKept);
  const outcome = await lastAnswer(
    () => tryImage(sshPool, unit, node),
    ({ kind }) => kind === 'done' || kind === 'refused',
    { what: unit, everyMs, deadlineMs: patienceMs, signal: interrupts.first },
  ).catch((error: unknown) => {
    throw interrupts.first.aborted
      ? CommandFailed.of('interrupted', 130, 'Stopped; the machine is removed.')
      : error;
  });
  return outcome.kind === 'done'
    ? { isFit: true, says: `✓ ${unit} comes up on the data that it finds` }
    : { isFit: false, says: `✗ ${outcome.because}` };
}
