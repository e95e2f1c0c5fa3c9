import { resolve } from 'node:path';
import { variable } from '@moult/aws/internal';
import { findProjectFolder } from '@moult/operator/internal/flags';
import { shortenOutput } from '../output/say.js';

/** Shortens a command's output until the result is disposed, unless `MOULT_VERBOSE` is on. */
export function startShortOutput(command: string, environment: NodeJS.ProcessEnv): Disposable | undefined {
  if (!/^(0|false|no|off)$/i.test(variable(environment, 'MOULT_VERBOSE') ?? '0')) return undefined;
  const home = resolve(findProjectFolder(), variable(environment, 'MOULT_HOME') ?? '.moult');
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
  const log = resolve(home, 'logs', `${time}-${command}-${String(process.pid)}.log`);
  return shortenOutput(log, home);
}
