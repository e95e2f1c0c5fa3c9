// @module-tag programs
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ensureBaseImage } from './base.js';
import { CannotBuild } from './cannot-build.js';

let folder: string;

/** A fake docker client. Files in `folder` define its images and whether it reaches the registry. */
const client = `#!/bin/sh
for last; do :; done
case $1 in
  image) grep -qx "$last" "$FOLDER/images" || { echo "Error: No such image: $last" >&2; exit 1; } ;;
  pull) echo "pull $last" >>"$FOLDER/asked"; [ -e "$FOLDER/registry" ] || { echo 'no route to host' >&2; exit 1; } ;;
  build) sed -n 's/^FROM/build from/p' >>"$FOLDER/asked" ;;
  import) cat >/dev/null; echo import >>"$FOLDER/asked" ;;
esac
`;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-base-'));
  await program('docker', client);
  for (const name of ['images', 'asked']) await writeFile(join(folder, name), '');
  // The PATH has only the commands that the fake programs need.
  for (const name of ['grep', 'sed', 'cat'])
    await program(name, `#!/bin/sh\nPATH=/usr/bin:/bin exec ${name} "$@"\n`);
  vi.stubEnv('PATH', folder);
  vi.stubEnv('FOLDER', folder);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true });
});

async function program(name: string, text: string): Promise<void> {
  await writeFile(join(folder, name), text);
  await chmod(join(folder, name), 0o755);
}

const asked = async (): Promise<string[]> =>
  (await readFile(join(folder, 'asked'), 'utf8')).trimEnd().split('\n');

test('with a reachable registry, the base comes from Debian’s image', async () => {
  await program('mmdebstrap', '#!/bin/sh\n');
  await writeFile(join(folder, 'registry'), '');
  await ensureBaseImage({});
  expect(await asked()).toEqual(['pull debian:trixie-slim', 'build from debian:trixie-slim']);
});

test('without a registry, the base is built from packages', async () => {
  await program('mmdebstrap', '#!/bin/sh\n');
  await ensureBaseImage({});
  expect(await asked()).toEqual(['pull debian:trixie-slim', 'import']);
});

test('offline, no registry is contacted and a local image is used', async () => {
  await program('mmdebstrap', '#!/bin/sh\n');
  await ensureBaseImage({ MOULT_OFFLINE: '1' });
  await writeFile(join(folder, 'images'), 'debian:trixie-slim\n');
  await ensureBaseImage({ MOULT_OFFLINE: '1' });
  expect(await asked()).toEqual(['import', 'build from debian:trixie-slim']);
});

test('with neither, the error says what to install', async () => {
  const refused = await ensureBaseImage({}).catch((error: unknown) => error);
  expect(refused).toBeInstanceOf(CannotBuild);
  expect(String(refused)).toContain('next: sudo apt-get install mmdebstrap');
});
