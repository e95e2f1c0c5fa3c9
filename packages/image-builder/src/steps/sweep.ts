import type { EC2Client } from '@aws-sdk/client-ec2';
import {
  isFatalAwsError,
  type PollResult,
  type Owner,
  ownerState,
  parseOwner,
  poll,
} from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { BuildRefused } from '../build-refused.js';
import type { Watch } from '../build/events.js';
import { tagKeys } from '../build/tags.js';
import { findMarked, removeLeftover, type Leftover } from './leftovers.js';
import { Settled } from './settled.js';
import { unmark } from './unmark.js';

/** The cleanup decision for a resource that has a build's tags. */
export type Verdict =
  | { readonly kind: 'remove' }
  /** The build died after publishing the image but before removing its tags. Keep the image and remove the tags. */
  | { readonly kind: 'unmark' }
  | { readonly kind: 'spare' }
  /** A build of the same definition is running. Concurrent builds would collide on the image name. */
  | { readonly kind: 'busy'; readonly owner: string };

/**
 * Decides what to do with a tagged resource. A build counts as dead only if its process on this host has exited, or if it cannot be checked
 * and has expired. A tested image is always kept.
 */
export function judge(
  { kind, tags }: Leftover,
  world: { readonly build: string; readonly here: Owner; readonly now: Date },
): Verdict {
  const status = tags[tagKeys.status];
  const published = (kind === 'image' || kind === 'snapshot') && (status ?? 'candidate') !== 'candidate';
  const dead = isDead(tags, world);
  if (published) return { kind: dead ? 'unmark' : 'spare' };
  if (dead) return { kind: 'remove' };
  return tags[tagKeys.build] === world.build
    ? { kind: 'busy', owner: tags[tagKeys.buildOwner] ?? '' }
    : { kind: 'spare' };
}

function isDead(tags: Leftover['tags'], world: { readonly here: Owner; readonly now: Date }): boolean {
  const owner = parseOwner(tags[tagKeys.buildOwner] ?? '');
  const expired = !(new Date(tags[tagKeys.buildExpires] ?? 0).getTime() > world.now.getTime());
  const state = owner === undefined ? 'unknown' : ownerState(owner, world.here);
  return state === 'dead' || (state === 'unknown' && expired);
}

/** The cleanup time limit (ms), long enough to terminate several instances in sequence. */
const sweepMs = 1_200_000;

/**
 * Removes the resources of dead builds, repeating until none are found, because a new resource may become visible later than one that
 * depends on it. Throws if a build of the same definition is running, unless `ignoreRunningBuilds` is set.
 */
export async function sweep(
  ec2: EC2Client,
  world: { readonly build: string; readonly here: Owner; readonly now: Date },
  options: {
    readonly watch: Watch;
    readonly signal?: AbortSignal | undefined;
    readonly ignoreRunningBuilds?: true;
  },
): Promise<void> {
  const ignoresRunningBuilds = options.ignoreRunningBuilds ?? false;
  const told = new Set<string>();
  const settled = new Settled();
  const round = async (): Promise<PollResult<void>> => {
    const found = (await findMarked(ec2)).map((leftover) => ({ leftover, verdict: judge(leftover, world) }));
    for (const { leftover, verdict } of found) {
      if (verdict.kind === 'busy' && !ignoresRunningBuilds) throw busy(world.build, leftover, verdict.owner);
    }
    const of = (kind: Verdict['kind']): Leftover[] =>
      found.filter(({ verdict }) => verdict.kind === kind).map(({ leftover }) => leftover);
    const say = (text: string): void => tell(told, text, options.watch);
    const [dead, published] = [of('remove'), of('unmark')];
    if (dead.length + published.length === 0) return { kind: 'done', value: undefined };
    await unmarkAll(ec2, published, say);
    const ripe = dead.filter((leftover) => settled.has(leftover, performance.now()));
    return { kind: 'not-yet', because: await removeAll(ec2, ripe, say) };
  };
  await poll(round, {
    what: 'the cleanup of earlier builds',
    everyMs: 300,
    deadlineMs: sweepMs,
    signal: options.signal,
    isFatal: (error) => error instanceof BuildRefused || isFatalAwsError(error),
  });
}

/** Tries once to remove each resource. Those still in use are retried in the next round. */
async function removeAll(
  ec2: EC2Client,
  dead: readonly Leftover[],
  say: (text: string) => void,
): Promise<string> {
  let because = 'checking for more leftover resources';
  for (const leftover of dead) {
    const { kind, id } = leftover;
    try {
      await removeLeftover(ec2, leftover);
      say(`removed ${kind} ${id}, left over from an earlier build`);
    } catch (error) {
      if (isFatalAwsError(error)) throw error;
      because = `${kind} ${id}: ${errorMessage(error)}`;
    }
  }
  return because;
}

async function unmarkAll(
  ec2: EC2Client,
  published: readonly Leftover[],
  say: (text: string) => void,
): Promise<void> {
  if (published.length === 0) return;
  await unmark(
    ec2,
    published.map(({ id }) => id),
  );
  for (const { kind, id } of published) say(`kept ${kind} ${id}, which an earlier build had published`);
}

function tell(told: Set<string>, text: string, watch: Watch): void {
  if (told.has(text)) return;
  told.add(text);
  watch({ kind: 'note', text });
}

function busy(build: string, { kind, id }: Leftover, owner: string): BuildRefused {
  return new BuildRefused(
    'busy',
    `A build of ${build} is under way: ${kind} ${id} belongs to ${owner} (host, machine, boot, pid, start).`,
  );
}
