import { runInNamespace } from './namespace.js';
import { neighbourLines, viewOf, type Holders } from './neighbours.js';
import type { Port } from './ports.js';
import { runQuickCommand } from './quick-command.js';

/** The containers on one bridge, and the static neighbour tables derived from their addresses. */
export interface Members {
  plug(instanceId: string, port: Port): void;
  unplug(instanceId: string): void;
  assign(instanceId: string, addresses: readonly string[]): void;
  forget(instanceId: string): void;
  addressesOf(instanceId: string): readonly string[];
  /** Updates the neighbour tables of the host and all running containers. */
  spread(): Promise<void>;
}

/** A container on the bridge. `port` is absent while it is stopped, and `known` is its current neighbour table. */
interface Member {
  readonly addresses: readonly string[];
  readonly mac: string | undefined;
  readonly port?: { readonly pid: number; readonly known: Holders };
}

const nobody: Member = { addresses: [], mac: undefined };

/** The settings for distributing neighbour tables to containers. */
interface Telling {
  /** The IP and MAC address of the bridge, which every container's neighbour table must contain. */
  readonly router: readonly [string, string];
  /** Saves a container's whole neighbour table, as `ip -batch` lines, in its boot folder. */
  readonly keep: (instanceId: string, lines: string) => Promise<void>;
}

/** Creates an empty member list for a bridge. */
export function createMembers(bridge: string, telling: Telling): Members {
  const members = new Map<string, Member>();
  let hostKnows: Holders = new Map();
  const of = (id: string): Member => members.get(id) ?? nobody;
  const tellHost = async (all: Holders): Promise<void> => {
    const lines = neighbourLines(hostKnows, all, bridge);
    if (lines.length > 0) await runQuickCommand('ip', ['-force', '-batch', '-'], lines.join('\n'));
    hostKnows = all;
  };
  return {
    plug: (id, { pid, mac }) => {
      members.set(id, { ...of(id), mac, port: { pid, known: new Map() } });
    },
    unplug: (id) => {
      const { addresses, mac } = of(id);
      if (members.has(id)) members.set(id, { addresses, mac });
    },
    assign: (id, addresses) => {
      for (const [other, one] of members) {
        const kept = one.addresses.filter((address) => !addresses.includes(address));
        if (other !== id && kept.length < one.addresses.length)
          members.set(other, { ...one, addresses: kept });
      }
      members.set(id, { ...of(id), addresses });
    },
    forget: (id) => void members.delete(id),
    addressesOf: (id) => of(id).addresses,
    spread: async () => {
      const all = holders(members.values());
      const told = [...members].map(async ([id, one]) =>
        members.set(id, await updateNeighbours([id, one], all, telling)),
      );
      await Promise.all([tellHost(all), ...told]);
    },
  };
}

function holders(members: Iterable<Member>): Holders {
  const pairs = [...members].flatMap(({ addresses, mac }) =>
    mac === undefined ? [] : addresses.map((ip): [string, string] => [ip, mac]),
  );
  return new Map(pairs);
}

async function updateNeighbours(
  [id, member]: readonly [string, Member],
  all: Holders,
  { router, keep }: Telling,
): Promise<Member> {
  if (member.port === undefined) return member;
  const { pid, known } = member.port;
  const wanted = viewOf(member.addresses, all, router);
  const lines = neighbourLines(known, wanted, 'eth0');
  if (lines.length === 0) return { ...member, port: { pid, known: wanted } };
  // Save the neighbour table to a file before applying it, so that an instance that restores lost entries at this moment gets the new ones.
  await keep(id, neighbourLines(new Map(), wanted, 'eth0').join('\n'));
  const input = lines.join('\n');
  // Updating the neighbour table can fail if the instance changed it or is shutting down, which must not affect other containers. The table
  // is then treated as unknown, and fully rewritten next time.
  const written = await runInNamespace(pid, ['ip', '-force', '-batch', '-'], input).then(
    () => wanted,
    () => new Map<string, string>(),
  );
  return { ...member, port: { pid, known: written } };
}
