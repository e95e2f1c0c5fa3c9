import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { cleanValue } from '@moult/service/internal';

const root = resolve(import.meta.dirname, '../../../..');

/** The repository's root folder. Undefined in an installed package, which has no lock file. */
export const checkout: string | undefined = existsSync(join(root, 'package-lock.json')) ? root : undefined;

const givenHome = cleanValue(process.env['MOULT_HOME'] ?? '');

/** The project's folder for bootstrap's files. `MOULT_HOME` applies only to an installed package. */
export const stateDir: string =
  checkout === undefined ? resolve(givenHome === '' ? '.moult' : givenHome) : join(checkout, '.moult');

/** The file in which bootstrap saves the settings that it detected. */
export const foundFile: string =
  checkout === undefined ? join(stateDir, 'found.env') : join(checkout, '.env.local');
