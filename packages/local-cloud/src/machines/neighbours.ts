/** A neighbour table: a map from IP address to MAC address. */
export type Holders = ReadonlyMap<string, string>;

/**
 * Returns the `ip -batch` lines that turn one neighbour table into another.
 *
 * The bridge uses no ARP. The host and each container have permanent entries for exactly the assigned addresses, so an address moves as
 * soon as these lines have run, and one that a guest merely configures is unreachable.
 */
export function neighbourLines(before: Holders, after: Holders, device: string): string[] {
  const gone = [...before.keys()].filter((ip) => !after.has(ip)).map((ip) => `neigh del ${ip} dev ${device}`);
  const changed = [...after]
    .filter(([ip, mac]) => before.get(ip) !== mac)
    .map(([ip, mac]) => `neigh replace ${ip} lladdr ${mac} dev ${device} nud permanent`);
  return [...gone, ...changed];
}

/** Returns a container's neighbour table: the router and every address except its own. */
export function viewOf(own: readonly string[], all: Holders, router: readonly [string, string]): Holders {
  return new Map([router, ...[...all].filter(([ip]) => !own.includes(ip))]);
}
