import { CommandFailed } from '@moult/service';
import type { Config } from './settings/config.js';
import { configFlags } from './settings/flags.js';
import { loadConfigFile } from './settings/load.js';
import { mergeConfig } from './settings/merge.js';
import type { Frontend } from '../messages/frontend.js';
import type { Interrupts } from '../messages/interrupts.js';
import type { CommandHints } from '../messages/command-hints.js';
import type { CloudAccess } from './cloud-access.js';
import { selectCloud } from './cloud-for.js';
import { withKnownExpiry } from './credentials-expiry.js';

/** The sources of a command's settings, apart from the configuration file. */
interface SettingSources {
  readonly options: Readonly<Record<string, unknown>>;
  readonly environment: NodeJS.ProcessEnv;
  readonly fixed?: Readonly<Partial<Config>>;
  /** The folder of the configuration file. Default: the working folder. */
  readonly folder?: string;
}

/**
 * Merges flags, variables and this folder's configuration file. Only the file can set `checks`, which is not validated yet.
 * @throws {CommandFailed} (1) with every problem.
 */
export async function readSettings({
  options,
  environment,
  fixed,
  folder = process.cwd(),
}: SettingSources): Promise<{ readonly config: Config; readonly checks: unknown }> {
  const {
    name,
    values: { checks, ...values },
  } = await loadConfigFile(folder);
  const file = { name, values };
  const merged = mergeConfig({ flags: { ...configFlags(options), ...fixed }, environment, file });
  if (merged.kind === 'config') return { config: merged.config, checks };
  throw CommandFailed.ofInput(merged.problems);
}

/** The inputs of a command up to its first AWS call. */
export interface CommandStart {
  readonly config: Pick<Config, 'cloud' | 'region'>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly hints: CommandHints;
  readonly frontend: Frontend;
  /** The cloud to use instead of the one that the settings select. */
  readonly cloud?: CloudAccess | undefined;
  /** `to-last`: the command makes changes for minutes, so its credentials must not expire midway. */
  readonly credentials?: 'to-last' | undefined;
  /** `unsaid`: Ctrl-C is the normal way to end the command, so it prints no notice. */
  readonly interrupts?: 'unsaid' | undefined;
}

/** Runs `work` with the command's cloud, and listens for stop requests meanwhile. */
export async function withCloud<Value>(
  start: CommandStart,
  work: (cloud: CloudAccess, interrupts: Interrupts) => Promise<Value>,
): Promise<Value> {
  const { config, environment, frontend } = start;
  using interrupts = frontend.openInterrupts(start.interrupts === 'unsaid' ? () => undefined : frontend.say);
  const found = withVariables(start.cloud ?? (await selectCloud(config, environment)), environment);
  try {
    const cloud = start.credentials === undefined ? found : await askForExpiry(found, frontend, interrupts);
    return await work(cloud, interrupts);
  } catch (error) {
    if (!(error instanceof Error && error.name === 'AbortError')) throw error;
    throw CommandFailed.of(
      'interrupted',
      130,
      `${error.message}; to resume, run the same command again.`,
      start.hints.again,
    );
  }
}

/** Makes a cloud's clients and child processes use a command's variables, on top of this process's. */
export function withVariables(cloud: CloudAccess, environment: CommandStart['environment']): CloudAccess {
  if (environment === process.env) return cloud;
  return { ...cloud, client: { ...cloud.client, variables: () => ({ ...process.env, ...environment }) } };
}

/** Tries to establish the expiry of temporary credentials, prompting on the terminal if there is one. */
function askForExpiry(cloud: CloudAccess, frontend: Frontend, { first }: Interrupts): Promise<CloudAccess> {
  const prompt = frontend.openPrompt(first);
  const question = prompt && ((text: string) => prompt(`${text} `));
  return withKnownExpiry(cloud, { say: frontend.say, question, now: () => new Date() });
}
