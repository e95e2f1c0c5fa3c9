import { CreateTagsCommand, DeleteTagsCommand } from '@aws-sdk/client-ec2';
import type { Call, Outcome } from '@moult/rolling-upgrade/internal';
import { fenced } from '../calls/fence.js';
import { foreignOwner } from '../ec2/cluster.js';
import { describeInstance } from '../ec2/instance.js';
import type { Ec2Parts } from '../ec2/machines.js';
import { tagKeys, tagOf } from '../ec2/tags.js';
import { initialisedCommand } from './format-mark.js';

/**
 * Sets or removes the instance tag that permits formatting a volume and bootstrapping a cluster. `volume` names that volume; null removes
 * the tag. Returns an outcome only on refusal. The instance's scripts verify the tag themselves, because a change reaches the metadata
 * late.
 */
export async function setInitialise(
  parts: Ec2Parts,
  what: { readonly instance: string; readonly volume: string | null },
  call: Call,
): Promise<Outcome | null> {
  const { ec2, ec2Reads, site, now } = parts;
  const seen = await describeInstance(ec2Reads, what.instance);
  const refusal = foreignOwner(site, seen);
  if (refusal !== null) return refusal;
  const current = tagOf(seen.tags, tagKeys.initialise);
  const Resources = [seen.id];
  if (what.volume === null) {
    // Delete the tag even if it is not listed, because the description may be stale.
    await ec2.send(
      fenced(new DeleteTagsCommand({ Resources, Tags: [{ Key: tagKeys.initialise }] }), call, now),
    );
  } else if (current !== what.volume) {
    const Tags = [{ Key: tagKeys.initialise, Value: what.volume }];
    await ec2.send(fenced(new CreateTagsCommand({ Resources, Tags }), call, now));
  }
  return null;
}

/** Tags a volume as holding data, after which no instance may format it. */
export async function noteInitialised(parts: Ec2Parts, volume: string, call: Call): Promise<void> {
  await parts.ec2.send(fenced(initialisedCommand([volume]), call, parts.now));
}

/** Removes the permission to format and bootstrap from instances, once a new cluster is up. Idempotent. Rejects with EC2's error. */
export async function withdrawInitialise(
  parts: Pick<Ec2Parts, 'ec2' | 'now'>,
  instances: readonly string[],
  call: Pick<Call, 'notAfter'>,
): Promise<void> {
  if (instances.length === 0) return;
  const Tags = [{ Key: tagKeys.initialise }];
  await parts.ec2.send(fenced(new DeleteTagsCommand({ Resources: [...instances], Tags }), call, parts.now));
}
