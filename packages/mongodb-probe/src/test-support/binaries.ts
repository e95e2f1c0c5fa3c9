import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** conda-forge's builds, and their SHA-256. */
const builds = {
  '7.0.34': ['he2e579a_0', 'e2523cbf427a07a7a5293eba335c6ee44c506690d69591bec095ab679e97535d'],
  '8.0.23': ['h8ca7601_0', '029796af887b7f1e696bc64c19990b2a8a489962c7d22ce1ffc9e652f1df5a37'],
} as const;

/** A version that tests can run. */
export type Version = keyof typeof builds;

/** The path of `mongod`, which micromamba installs on first use. */
export async function mongod(version: Version): Promise<string> {
  const [build, sha256] = builds[version];
  const prefix = join(tmpdir(), `moult-test-mongodb-${version}`);
  const record = join(prefix, 'conda-meta', `mongodb-${version}-${build}.json`);
  if (!existsSync(record)) {
    const channel = ['--override-channels', '-c', 'conda-forge'];
    await promisify(execFile)('micromamba', [
      'create',
      '-qy',
      '-p',
      prefix,
      ...channel,
      `mongodb=${version}=${build}`,
    ]);
  }
  if (!(await readFile(record, 'utf8')).includes(sha256)) throw new Error(`${record} has another SHA-256`);
  return join(prefix, 'bin/mongod');
}
