import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathVariable } from '@moult/aws';

/** The workspace's root folder; installed as a package, the one that stands for it there. */
export const workspace: string = resolve(import.meta.dirname, '../../..');

/** Only a checkout has it; a package has programs that are built. */
const isCheckout = existsSync(join(workspace, 'package-lock.json'));

/** What outlives a rehearsal: in a package, which npm may replace at any time, nothing would. */
export const home: string = isCheckout
  ? join(workspace, '.moult')
  : resolve(pathVariable(process.env, 'MOULT_HOME') ?? '.moult');

/** Where bootstrap writes down what it found. */
export const foundFile: string = isCheckout ? join(workspace, '.env.local') : join(home, 'found.env');

/** Where baked images outlive a cloud, so that only the first rehearsal on a machine has to bake them. */
export const imageStore: string = join(home, 'images');

/** Where rehearsals leave their reports. */
export const reportsFolder: string = join(home, 'reports');

/** What Node.js is given to start a program of the workspace: `infra/v2/src/main`. */
export function startedBy(program: string): { readonly execArgv: readonly string[]; readonly file: string } {
  return isCheckout
    ? { execArgv: ['--conditions=@moult/source', '--import', 'tsx'], file: join(workspace, `${program}.ts`) }
    : { execArgv: [], file: join(workspace, `${program}.js`) };
}
