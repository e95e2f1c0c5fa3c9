import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { ignoreFolder, variable } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';

/** The parsed flags of the `build` command. */
export interface BuildFlags {
  readonly test?: true;
  readonly force?: true;
  readonly keepOnFailure?: true;
  readonly json?: true;
  readonly verbose?: true;
  readonly set?: readonly string[];
  readonly serviceVersion?: string;
  readonly source?: 'url' | 'debian' | 'conda' | 'maven';
  readonly subnet?: string;
  readonly admit?: string;
}

/** Reads `--set NAME=value`. */
export function parametersOf(flags: readonly string[] = []): Record<string, string> {
  return Object.fromEntries(
    flags.map((flag) => {
      const at = flag.indexOf('=');
      if (at < 1) throw new BuildRefused('definition', `--set ${flag}: it must be NAME=value.`);
      return [flag.slice(0, at), flag.slice(at + 1)];
    }),
  );
}

/** Returns the download cache directory (per user) and the log directory (per project). */
export function directories(environment: Readonly<Record<string, string | undefined>>): {
  readonly cacheDir: string;
  readonly logDir: string;
} {
  const cache = variable(environment, 'XDG_CACHE_HOME') ?? join(homedir(), '.cache');
  return { cacheDir: join(cache, 'moult', 'sources'), logDir: join(process.cwd(), '.moult', 'logs') };
}

/** Like {@link directories}, for a build that is about to write its log, which is kept out of Git. */
export function prepareDirectories(
  environment: Readonly<Record<string, string | undefined>>,
): ReturnType<typeof directories> {
  const found = directories(environment);
  ignoreFolder(dirname(found.logDir), found.logDir);
  return found;
}
