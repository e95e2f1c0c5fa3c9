import { quoted } from '../ssh/upload.js';
import type { AdoptedNode } from './site.js';

/**
 * Prepends the shell variables that tell a script a node's companion services and the files to carry over to its next root volume. `root`
 * is the id of the root volume that the script runs on.
 */
export function withNodeVariables(
  script: string,
  { companions = [], files = [] }: Pick<AdoptedNode, 'companions' | 'files'>,
  root = '',
): string {
  const units = companions.map(({ unit, data = '' }) => `${unit} ${data}`);
  return [
    `companions=${quoted(units.join('\n'))}`,
    `carried=${quoted(files.join('\n'))}`,
    `root_volume=${quoted(root)}`,
    script,
  ].join('\n');
}
