import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFile, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { checkDefinition, type ServiceImageRequest } from '@moult/image-builder/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { images } from '../cluster/index.js';

let testbed: Testbed;
let folder: string;
beforeAll(async () => {
  testbed = await startTestbed();
  folder = await mkdtemp(join(tmpdir(), 'postgres-images-'));
});
afterAll(async () => {
  await testbed[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

/** Builds an image of 17.12 with a user's script. */
async function buildImage(request: Partial<ServiceImageRequest>, script = 'true') {
  const recipe = images.image({ version: '17.12', architecture: 'x86_64', settings: {}, ...request });
  const image = { ...recipe, provision: [...(recipe.provision ?? []), { script: 'own.sh' }] };
  const contents = new Map([['own.sh', Buffer.from(script)]]);
  const loaded = await checkDefinition(image, { file: 'test', folder, contents });
  return bake(testbed, loaded, { mode: 'test', sourceKind: request.source ? undefined : 'debian' });
}

test("Debian's extensions and one from a script add no server, and service.source is tested with its settings", async () => {
  const { sources, tests } = await buildImage(
    {
      extensions: ['pgvector', 'postgis'],
      settings: {
        shared_preload_libraries: 'pg_cron',
        log_line_prefix: "it's \\ $(id) ",
        shared_buffers: '64GB',
      },
    },
    `set -eux
    DEBIAN_FRONTEND=noninteractive apt-get -q install -y --no-install-recommends postgresql-17-cron postgresql-client-common
    test "$(readlink /usr/bin/psql)" = /usr/lib/postgresql/17/bin/psql
    test ! -e /usr/lib/postgresql/17/lib/llvmjit.so
    test ! -e /etc/postgresql/17`,
  );
  expect(tests).toContain('test-settings');
  expect(sources.map(({ name, kind }) => `${name} ${kind}`)).toEqual(
    expect.arrayContaining(['pgvector debian', 'postgis debian']),
  );

  const files = ['postgresql-17_17.12_amd64.deb', 'postgresql-client-17_17.12_amd64.deb'];
  for (const [index, file] of files.entries())
    await copyFile(join(testbed.cacheDir, sources[index]?.sha256 ?? ''), join(folder, file));
  const archive = join(folder, 'own.tar');
  execFileSync('tar', ['-cf', archive, ...files], { cwd: folder });
  const sha256 = createHash('sha256')
    .update(await readFile(archive))
    .digest('hex');
  const source = { url: pathToFileURL(archive).href, sha256 };
  await expect(buildImage({ source, settings: { shared_preload_libraries: 'pg_cron' } })).rejects.toThrow(
    /PostgreSQL 17\.12 rejects service\.settings: .*pg_cron/,
  );
}, 1_200_000);
