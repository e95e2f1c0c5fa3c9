import { CommandFailed } from '@moult/service';
import type { Config } from '../config/config.js';
import { configFlags } from '../config/flags.js';
import { loadConfigFile } from '../config/load.js';
import { mergeConfig } from '../config/merge.js';
import { lineFrom, terminalOf } from '../program/confirm.js';
import type { Interrupts } from '../program/interrupts.js';
import { say } from '../program/say.js';
import type { CloudAccess } from './cloud-access.js';
import { withKnownExpiry } from './credentials-expiry.js';

/** The sources of a command's settings, apart from the configuration file. */
interface SettingSources {
  readonly options: Readonly<Record<string, unknown>>;
  readonly environment: NodeJS.ProcessEnv;
  readonly fixed?: Readonly<Partial<Config>>;
}

/** Merges flags, variables and this folder's configuration file. Throws {@link CommandFailed} (1) with every problem. */
export async function configOf(sources: SettingSources): Promise<Config> {
  return (await readSettings(sources)).config;
}

/** Like {@link configOf}, but also returns the unvalidated `checks` setting, which can only be set in the configuration file. */
export async function readSettings({
  options,
  environment,
  fixed,
}: SettingSources): Promise<{ readonly config: Config; readonly checks: unknown }> {
  const {
    name,
    values: { checks, ...values },
  } = await loadConfigFile(process.cwd());
  const file = { name, values };
  const merged = mergeConfig({ flags: { ...configFlags(options), ...fixed }, environment, file });
  if (merged.kind === 'config') return { config: merged.config, checks };
  throw CommandFailed.of('invalid-input', 1, merged.problems);
}

/** Tries to establish the expiry of temporary credentials, prompting on the terminal if there is one. */
export function lastingCredentials(cloud: CloudAccess, { first }: Interrupts): Promise<CloudAccess> {
  const terminal = terminalOf(first);
  const question = terminal.answers ? (text: string) => lineFrom(terminal, `${text} `) : null;
  return withKnownExpiry(cloud, { say, question, now: () => new Date() });
}
