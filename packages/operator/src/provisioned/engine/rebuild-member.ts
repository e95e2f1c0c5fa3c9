import type { SshGuests } from '@moult/aws';
import { done, type Ports } from '@moult/rolling-upgrade';
import { errorMessage, type Move, type Outcome, type Plan } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, ClusterLayout, Rebuild } from '@moult/service';

/** The dependencies of a rebuild. */
interface RebuildParts {
  readonly rebuild: Rebuild;
  readonly layout: ClusterLayout;
  readonly connection: ClusterConnection;
  readonly guests: Pick<SshGuests, 'readFiles' | 'resetData'>;
  readonly instanceOf: (node: string) => Promise<string>;
}

/** Whether a plan found the node out of service, or discards its data. Pure. */
export function isOut({ place, rebuild }: Move): boolean {
  return rebuild === true || place === 'unhealthy' || place === 'absent';
}

/** Creates the operation with which the engine rebuilds a member's data from its peers. */
export function memberRebuilder(
  { rebuild, layout, connection: all, guests, instanceOf }: RebuildParts,
  { excused = [], moves }: Pick<Plan, 'excused' | 'moves'>,
): NonNullable<Ports['rebuildMember']> {
  // Only nodes that are down are excluded as sources of data. A healthy node that the plan also replaces is still in service during the
  // rebuild.
  const out = moves.filter(isOut);
  const nodes = all.nodes.filter((name) => !excused.includes(name) && !out.some(({ node }) => node === name));
  const connection = { ...all, nodes };
  const attempt: NonNullable<Ports['rebuildMember']> = async (effect, call) => {
    const node = layout.nodes.find(({ name }) => name === effect.node);
    const [donor] = nodes;
    if (node === undefined || donor === undefined)
      return { kind: 'refused', because: `no other member can rebuild ${effect.node}` };
    const { clear, create, copy = [] } = rebuild;
    const copied = await guests.readFiles(await instanceOf(donor), copy, call);
    if (copied.kind !== 'done') return copied;
    if (all.now() >= call.notAfter) return { kind: 'again', because: 'the lease has expired' };
    // Safety rule: the old member is removed before its data is, so that no empty member can vote under its identity.
    await rebuild.remove({ connection, node });
    const reset = await guests.resetData(effect.instance, { clear, create, copied: copied.result }, call);
    if (reset.kind !== 'done') return reset;
    await rebuild.add?.({ connection, node });
    return done();
  };
  return (effect, call) =>
    attempt(effect, call).catch((error: unknown): Outcome => ({
      kind: 'again',
      because: errorMessage(error),
    }));
}
