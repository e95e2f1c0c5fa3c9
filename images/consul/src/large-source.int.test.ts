import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bake, startTestbed } from '@moult/guest-files/internal/testbed';
import { loadDefinition } from '@moult/image-builder';
import { expect, test } from 'vitest';

/** Fails unless the machine has the apt sources of Debian's AMI, and the whole source. */
const provision = `set -eux
apt-get -q update
apt-cache policy | grep -q bookworm-backports
[ "$(stat -c %s "$MOULT_SOURCE_LARGE_FILE")" = ${2 ** 29} ]
`;

/** Fails unless /run of the booted image has a tenth of a t3.small's memory again. */
const bootTest = 'set -eux; [ "$(df -m --output=size /run | tail -n 1)" -eq 204 ]';

test("an image with a source of 512 MiB is built on a base with the /run and the apt sources of Debian's AMI", async () => {
  await using testbed = await startTestbed();
  const content = Buffer.alloc(2 ** 29, 'source');
  const sha256 = createHash('sha256').update(content).digest('hex');
  // The source is in the download cache, so its URL is never requested.
  const cacheDir = testbed.logDir;
  await writeFile(join(cacheDir, sha256), content);
  const variants = [{ kind: 'url', version: '1', url: 'https://127.0.0.1/large', sha256 }] as const;
  const light = await loadDefinition(join(import.meta.dirname, 'testing/light'));
  const scripts = Object.entries({ 'provision.sh': provision, 'test.sh': bootTest });
  const loaded = {
    definition: {
      ...light.definition,
      provision: [{ script: 'provision.sh', deadlineSeconds: 300 }],
      sources: [{ name: 'large', variants }],
    },
    contents: new Map([
      ...light.contents,
      ...scripts.map(([name, text]) => [name, Buffer.from(text)] as const),
    ]),
  };
  const built = await bake(testbed, loaded, { mode: 'test', cacheDir, sourceKind: 'url' });
  expect(built).toMatchObject({ outcome: 'tested', tests: expect.arrayContaining(['test']) as string[] });
}, 600_000);
