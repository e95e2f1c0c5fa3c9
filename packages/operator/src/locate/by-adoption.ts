import { type CommandLine, adoptedHints } from './hints.js';
import type { LocatedAdopted } from './located-cluster.js';

/** Locates a cluster by the name of its adoption record, for `moult cluster`. Pure. */
export function locateByAdoption(
  name: string,
  line: CommandLine & Pick<LocatedAdopted, 'services'>,
): LocatedAdopted {
  const { options, services, environment: variables } = line;
  return {
    kind: 'adopted',
    name,
    options,
    services,
    variables,
    hints: adoptedHints(name, line),
    definition: null,
  };
}
