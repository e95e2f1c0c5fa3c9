import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { variable } from '@moult/aws/internal';

/** The workspace's root folder, or its counterpart in the installed package. */
export const workspace: string = resolve(import.meta.dirname, '../../../..');

/** Whether this code runs from a Git checkout. Only a checkout has a lock file; the installed package has compiled programs instead. */
const isCheckout = existsSync(join(workspace, 'package-lock.json'));

/** The folder for files that outlive a rehearsal. It is outside an installed package, which npm may replace at any time. */
export const home: string = isCheckout
  ? join(workspace, '.moult')
  : resolve(variable(process.env, 'MOULT_HOME') ?? '.moult');

/** The file in which bootstrap stores the settings that it detected. */
export const foundFile: string = isCheckout ? join(workspace, '.env.local') : join(home, 'found.env');

/** The image store that local clouds share, so that only the first rehearsal on a host builds images. */
export const imageStore: string = join(home, 'images');

/** The folder of rehearsal reports. */
export const reportsFolder: string = join(home, 'reports');

/** The Node.js arguments that start a program of the workspace, such as `infra/v2/src/main`. */
export function nodeArgumentsFor(program: string): {
  readonly execArgv: readonly string[];
  readonly file: string;
} {
  return isCheckout
    ? { execArgv: ['--conditions=@moult/source', '--import', 'tsx'], file: join(workspace, `${program}.ts`) }
    : { execArgv: [], file: join(workspace, `${program}.js`) };
}
