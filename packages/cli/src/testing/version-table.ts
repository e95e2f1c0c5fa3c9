import { listServices } from '../command-line/services.js';
import { markdownTable } from './markdown-table.js';

/** The table of the versions that have run, and of the one that `init` writes, for each service that Moult can create. */
export async function versionTable(): Promise<string> {
  const rows: string[][] = [];
  // This folder has no descriptions of its own.
  for (const { name, images } of listServices(import.meta.dirname)) {
    if (images === undefined) continue;
    const { defaultVersion, testedVersions = [] } = await images();
    const label = testedVersions.includes(defaultVersion) ? '' : ', **never run**';
    rows.push([`\`${name}\``, testedVersions.join(', '), `${defaultVersion}${label}`]);
  }
  return markdownTable(['service', 'versions that have run', 'default of `init`'], rows);
}
