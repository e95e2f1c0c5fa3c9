import { describeNoClouds, listRunningClouds } from '../running-clouds.js';
import { columns } from './machine-table.js';
import type { Terminal } from './program.js';

/** The options of the `list` command. */
export interface ListOptions {
  readonly json: boolean;
}

/** Lists the running clouds. Credentials appear only in the JSON output, to keep them off the screen. */
export async function list(options: ListOptions, terminal: Terminal): Promise<void> {
  const clouds = await listRunningClouds();
  if (options.json) {
    terminal.stdout(`${JSON.stringify(clouds)}\n`);
    return;
  }
  if (clouds.length === 0) {
    terminal.stderr(`${describeNoClouds()}\n`);
    return;
  }
  const rows = clouds.map(({ cloudId, endpoint, region, pid, since }) => [
    cloudId,
    endpoint,
    region,
    String(pid),
    since,
  ]);
  terminal.stdout(columns([['CLOUD', 'ENDPOINT', 'REGION', 'PROCESS', 'SINCE'], ...rows]));
}
