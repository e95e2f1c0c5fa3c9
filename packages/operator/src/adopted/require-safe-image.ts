import { makeMachineWithoutData, listOverwrittenFiles, tryEmptyStart } from '@moult/aws/internal';
import { errorMessage, type Image } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { cautionLine } from '../messages/plan-lines.js';
import type { Account } from './cluster/account.js';
import { type AdoptedCluster, splitByUnit } from './cluster/record.js';
import { dropInLines, ofAllNodes } from './image-requirements.js';
import { type ImageVerdict, readStoredVerdict } from './image-verdicts.js';
import { modelNode, pollTrial, withTrial, withTrialLease } from './trial.js';

/** An image to be checked for an adopted cluster. */
export interface Candidate {
  readonly cluster: AdoptedCluster;
  readonly image: Image;
  /** The names from `--accept-loss`. The image's id accepts that its trial has no result. */
  readonly acceptedLosses?: readonly string[] | undefined;
}

/**
 * Refuses an image whose service starts without its data volume: such a member would join the cluster empty. Boots the image unless
 * its verdict is stored. An image is also refused if its trial has no result.
 * @throws {CommandFailed} (4) with the lines that the image needs.
 */
export async function requireSafeImage(account: Account, candidate: Candidate): Promise<void> {
  for (const cluster of splitByUnit(candidate.cluster))
    await requireSafeUnit(account, { ...candidate, cluster });
}

async function requireSafeUnit(account: Account, candidate: Candidate): Promise<void> {
  const { cluster, image } = candidate;
  const stored = async (): Promise<ImageVerdict | null> =>
    (await readStoredVerdict(account, cluster, image.id)).verdict;
  const withoutTrial = async (error: unknown): Promise<ImageVerdict> => {
    if (account.interrupts.first.aborted || (error instanceof CommandFailed && !isUnreachable(error)))
      throw error;
    // Reads the stored result again, because the trial may have succeeded and failed only to terminate its instance.
    return (await stored()) ?? { kind: 'undecided', because: trialFailureReason(account, error) };
  };
  const verdict =
    (await stored()) ??
    (await withTrialLease(account, cluster, (leased) => bootWithoutData(leased, candidate)).catch(
      withoutTrial,
    ));
  refuseUndecided(candidate, verdict);
  applyVerdict(account, candidate, verdict);
}

/**
 * The image check for `plan`, which launches no instance: it reports a stored trial result, or announces that `upgrade` will run the trial.
 * @throws {CommandFailed} (4) if the stored result is not `safe`.
 */
export async function previewImageCheck(account: Account, candidate: Candidate): Promise<void> {
  for (const cluster of splitByUnit(candidate.cluster))
    await previewUnitCheck(account, { ...candidate, cluster });
}

async function previewUnitCheck(account: Account, candidate: Candidate): Promise<void> {
  const { cluster, image } = candidate;
  const { verdict } = await readStoredVerdict(account, cluster, image.id);
  if (verdict !== null) {
    refuseUndecided(candidate, verdict);
    applyVerdict(account, candidate, verdict);
    return;
  }
  account.say(
    `upgrade first boots ${image.id} on a trial machine, to check that ${cluster.unit} does not start without its data`,
  );
  for (const line of carriedLines(candidate, undefined)) account.say(line);
}

/**
 * Boots the image on a trial instance without a data volume, and stores whether the service started. The caller must hold the lease from
 * `withTrialLease`.
 * @throws {CommandFailed} (1) if the instance cannot be reached, which says nothing about the image.
 */
export async function bootWithoutData(account: Account, candidate: Candidate): Promise<ImageVerdict> {
  const { cluster, image } = candidate;
  const { write } = await readStoredVerdict(account, cluster, image.id);
  return withTrial(account, candidate, async (request) => {
    const instance = await makeMachineWithoutData(request);
    account.say(`${image.name} boots on ${instance} without a data volume and without access to the members`);
    const node = { ...request.node, ...ofAllNodes(cluster), instance };
    const { answer, wasReached } = await pollTrial(account, cluster, async (sessions) => {
      const seen = await tryEmptyStart(sessions, cluster.unit, node);
      if (seen.kind === 'again' || node.files.length === 0) return seen;
      return listOverwrittenFiles(sessions, node).then(
        (overwritten) => ({ ...seen, overwritten }),
        // A failure to list the overwritten files is ignored, because the result of the trial boot is valid without them.
        () => seen,
      );
    });
    const { kind, because } = answer;
    if (!wasReached) throw trialUnreachable(`${because} (an fstab line without nofail stops this boot too)`);
    if (kind === 'again') return { kind: 'undecided', because };
    const verdict = { ...answer, kind };
    await write(verdict);
    return verdict;
  });
}

/** Whether an error is that of {@link trialUnreachable}. */
export function isUnreachable(error: unknown): boolean {
  return error instanceof CommandFailed && error.reasons.includes('trial-unreachable');
}

/** The failure for a trial instance that never accepted an SSH login. */
export function trialUnreachable(because: string): CommandFailed {
  return CommandFailed.of(
    'trial-unreachable',
    1,
    `The trial machine was not reached, so the image was not checked: ${because}.`,
  );
}

/**
 * Safety rule: a trial without a result does not show that an image is safe. Only the operator can accept that. Pure.
 * @throws {CommandFailed} (4)
 */
export function refuseUndecided(candidate: Candidate, { kind, because }: ImageVerdict): void {
  const { cluster, image, acceptedLosses = [] } = candidate;
  if (kind !== 'undecided' || acceptedLosses.includes(image.id)) return;
  throw CommandFailed.of('image-unchecked', 4, [
    `${describeUndecided(candidate, because)} A member that does can lose writes that it has acknowledged.`,
    'Remove that cause, and make sure that the image has:',
    ...linesToAdd(cluster),
    `To upgrade without a result instead, add --accept-loss ${image.id} to the upgrade.`,
  ]);
}

function describeUndecided({ cluster, image }: Candidate, because: string): string {
  return `It is not known whether ${image.id} starts ${cluster.unit} without its data: ${because.replace(/\.$/, '')}.`;
}

/**
 * Prints the result of booting an image without its data volume.
 * @throws {CommandFailed} (4) if the image is `unsafe`.
 */
export function applyVerdict(
  { say }: Pick<Account, 'say'>,
  { cluster, image }: Candidate,
  { kind, because, overwritten }: ImageVerdict,
): void {
  const hasFiles = ofAllNodes(cluster).files.length > 0;
  if (kind === 'unsafe')
    throw CommandFailed.of('image-starts-without-data', 4, [
      `${image.id} is refused: ${because}. A member would join the cluster with an empty directory${hasFiles ? " or the image's configuration" : ''}. Add to the image:`,
      ...linesToAdd(cluster),
    ]);
  if (kind === 'safe') say(`✓ ${image.id} does not start a member without its data: ${because}`);
  else
    say(
      cautionLine(
        `${describeUndecided({ cluster, image }, because)} If it does, the first node is stopped and rolled back.${hasFiles ? " A service that starts on its data before the node's files are restored runs with the image's files until Moult restarts it." : ''}`,
      ),
    );
  for (const line of carriedLines({ cluster, image }, overwritten)) say(line);
}

/** Lists the files that are copied to each new root volume and, after a trial boot, the image's files that they overwrite. */
function carriedLines(
  { cluster, image }: Candidate,
  overwritten: ImageVerdict['overwritten'],
): readonly string[] {
  const { files } = ofAllNodes(cluster);
  if (files.length === 0) return [];
  const list = (title: string, paths: readonly string[]) => [title, ...paths.map((path) => `    ${path}`)];
  const carried = list('carried over to the new root volumes:', files);
  if (overwritten === undefined)
    return [...carried, `they overwrite any file of the same name in ${image.id}; check-image lists those`];
  if (overwritten.length === 0) return [...carried, `they overwrite no file of ${image.id}`];
  return [...carried, ...list(`they overwrite these files of ${image.id}:`, overwritten)];
}

/**
 * Returns the configuration that keeps an image's service from starting without its data. The suggested fstab line uses a label, because
 * each node's file system has a different UUID.
 */
function linesToAdd(cluster: AdoptedCluster): readonly string[] {
  const { at, type } = modelNode(cluster).mount;
  return [
    ...dropInLines(cluster),
    'Moult then mounts the data and starts the service. To let the node come back by itself, give the data volumes one label and add:',
    '  /etc/fstab:',
    `    LABEL=YOUR-LABEL ${at} ${type} defaults,nofail 0 2`,
  ];
}

function trialFailureReason({ hints }: Account, error: unknown): string {
  const isDenied = error instanceof Error && error.name === 'UnauthorizedOperation';
  return isDenied
    ? `the credentials may not start a trial machine (${hints.other('policy').text} prints the permissions)`
    : errorMessage(error);
}
