import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Laboratory, scripts, type CommandEnd } from '@moult/laboratory';
import type { Issued } from './application.js';

const program = join(import.meta.dirname, 'writing-client.mjs');

/** The results of an application's reads and writes. */
export interface ApplicationResults {
  readonly acknowledged: readonly string[];
  /** Keys whose write was acknowledged, but which had a different value when they were read back. */
  readonly unread: readonly string[];
  /** The number of failures, by error message. */
  readonly failures: Readonly<Record<string, number>>;
}

/**
 * Starts an application that reads and writes below a prefix with etcd's npm client, through the tunnel of `connect`. `stop` returns its
 * results.
 */
export async function writeByLibrary(
  lab: Laboratory,
  { files }: Issued,
  prefix: string,
): Promise<{ readonly stop: () => Promise<ApplicationResults> }> {
  const folder = await mkdtemp(join(lab.folder, 'application-'));
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  const commandLine = [scripts.etcd.v3, 'connect', '--', process.execPath, program, folder, prefix] as const;
  const working: Promise<CommandEnd> = lab.type(commandLine);
  return {
    stop: async () => {
      await writeFile(join(folder, 'stop'), '');
      const end = await working;
      await rm(folder, { recursive: true });
      if (end.code !== 0) throw new Error(end.said);
      return JSON.parse(end.data) as ApplicationResults;
    },
  };
}
