import { CommandFailed } from '@moult/service';

/** Validates the requested node names, and returns them in the cluster's own letter case, without duplicates. */
export function knownNodes(
  asked: readonly string[],
  { nodes }: { readonly nodes: readonly { readonly name: string }[] },
): readonly string[] {
  const names = nodes.map(({ name }) => name);
  const unknown = asked.filter((one) => !names.some((name) => name.toLowerCase() === one.toLowerCase()));
  if (unknown.length === 0 && asked.length > 0)
    return names.filter((name) => asked.some((one) => name.toLowerCase() === one.toLowerCase()));
  const because = `The cluster has no node ${JSON.stringify(unknown[0] ?? '')}. Its nodes are ${names.join(', ')}.`;
  throw CommandFailed.ofInput(because);
}
