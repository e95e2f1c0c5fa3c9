import { type Clients, volumeUseCommand } from '@moult/aws/internal';
import type { Ports } from '@moult/rolling-upgrade';
import { errorMessage, type Outcome, type Plan } from '@moult/rolling-upgrade/internal';

/**
 * Makes a run tag each data volume with the image that uses it, for later repairs. A rebuilt node's volume is tagged only after its old
 * data is gone, because until then the old tag is what identifies a volume restored from a snapshot.
 */
export function withVolumeUse(ports: Ports, ec2: Clients['ec2Reads'], plan: Plan): Ports {
  const { belongings, rebuildMember } = ports;
  const use = { release: plan.release, imageId: plan.image.id, serviceVersion: plan.serviceVersion };
  const rebuilt = plan.moves.flatMap(({ node, rebuild }) => (rebuild === true ? [node] : []));
  const untagged = new Set(
    plan.nodes.flatMap(({ name, volume }) => (rebuilt.includes(name) ? [] : [volume])),
  );
  const tag = (volume: string): Promise<Outcome | null> =>
    ec2.send(volumeUseCommand(volume, use)).then(
      () => null,
      (error: unknown) => ({ kind: 'again', because: errorMessage(error) }),
    );
  return {
    ...ports,
    belongings: {
      detach: (effect, call) => belongings.detach(effect, call),
      snapshot: (effect, call) => belongings.snapshot(effect, call),
      moveAddress: (effect, call) => belongings.moveAddress(effect, call),
      attach: async (effect, call) => {
        const failure = untagged.has(effect.volume) ? await tag(effect.volume) : null;
        if (failure !== null) return failure;
        untagged.delete(effect.volume);
        return belongings.attach(effect, call);
      },
    },
    ...(rebuildMember && {
      rebuildMember: async (effect, call) => {
        const outcome = await rebuildMember(effect, call);
        const volume = plan.nodes.find(({ name }) => name === effect.node)?.volume;
        return (outcome.kind === 'done' && volume !== undefined ? await tag(volume) : null) ?? outcome;
      },
    }),
  };
}
