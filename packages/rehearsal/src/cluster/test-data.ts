import type { ReadBack } from '@moult/operator/internal/traffic';
import type { KvTarget } from '@moult/service';
import { acknowledgedValues } from '../checks/replicas.js';
import type { ClusterRoute } from '../clients/messages.js';
import { createScriptRunner } from '../clients/create-script-runner.js';
import { listKeys } from './list-keys.js';
import { load } from './load.js';
import type { NodeQuery } from './node-facts.js';
import { type ReadEverything, readEverything } from './read-everything.js';
import { readReplicas } from './read-replicas.js';

type Members = Pick<NodeQuery, 'reach' | 'service'>;

/** Opens a key-value client of each member. Throws for a described service, which has none. */
export function openTargets({ service: { name, target }, reach }: Members): readonly KvTarget[] {
  if (target === undefined) throw new Error(`${name} has no key-value client`);
  return reach.nodes.map((node) => target(node, reach));
}

/** Writes the values that every member must still hold in the end. Scripts load none, because their first keys precede the upgrade. */
export function loadData(
  members: Members,
  seed: number,
  prefix: string,
): Promise<ReadonlyMap<string, string>> {
  if (members.service.scripted !== undefined) return Promise.resolve(new Map());
  return load(openTargets(members), seed, prefix);
}

/** Reads the clients' keys and the loaded ones back. */
export async function readData(
  { service, reach }: Members,
  written: Parameters<typeof acknowledgedValues>[0],
  {
    prefix,
    route,
    signal,
  }: { readonly prefix: string; readonly route: ClusterRoute; readonly signal: AbortSignal },
): Promise<ReadEverything> {
  const { replicas, scripted } = service;
  const both = (copies: ReadBack): ReadEverything => ({ traffic: copies, loaded: copies });
  if (scripted?.scripts !== undefined)
    return both(
      await listKeys(createScriptRunner(scripted.scripts, route), acknowledgedValues(written), signal),
    );
  if (scripted !== undefined) return both({ kind: 'read', members: new Map() });
  if (replicas === undefined)
    return readEverything(openTargets({ service, reach }), [...written.loaded.keys()], prefix);
  const copies = {
    nodes: reach.nodes,
    factor: replicas.factor,
    copyOf: (node: string) => replicas.copyOf(node, reach),
  };
  return both(await readReplicas(copies, acknowledgedValues(written)));
}
