import { DescribeImagesCommand } from '@aws-sdk/client-ec2';
import { bake, startTestbed } from '@moult/guest-files/internal/testbed';
import type { ImageDefinitionInput } from '@moult/image-builder';
import { checkDefinition } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';
import { images } from '../cluster/index.js';

/** Installs empty packages under the names of Debian's, in older versions. One is held, and one stands for a kernel. */
const outdate = String.raw`set -eu
cd "$(mktemp -d)"
for name in hello tree linux-image-1.0-test; do
  install -d -m 755 "$name/DEBIAN"
  printf 'Package: %s\nVersion: 0.1\nArchitecture: amd64\nMaintainer: Moult\nDescription: outdated\n' "$name" >"$name/DEBIAN/control"
  dpkg-deb -b "$name" "$name.deb"
  dpkg -i "$name.deb"
done
apt-mark hold tree
`;

const requireUpdated = `set -eux
apt-get -q update
[ -z "$(apt-get --simulate dist-upgrade | grep '^Inst ')" ]
hello
[ "$(dpkg-query -W tree | cut -f 2)" = 0.1 ]
`;

function load(image: ImageDefinitionInput, script: string) {
  const provision = [...(image.provision ?? []), { script: 'own.sh' }];
  const contents = new Map([['own.sh', Buffer.from(script)]]);
  return checkDefinition({ ...image, provision }, { file: 'test', folder: import.meta.dirname, contents });
}

test('an image of an outdated base has no pending update, apart from held packages', async () => {
  await using testbed = await startTestbed();
  const outdated = {
    name: 'outdated',
    version: 'v1',
    base: { name: 'debian-12-amd64-*', owners: ['amazon'] },
    generated: { 'test.sh': 'dpkg -s hello' },
    tests: [{ script: 'test.sh' }],
  };
  const { imageId } = await bake(testbed, await load(outdated, outdate));
  const { Images = [] } = await testbed.ec2.send(new DescribeImagesCommand({ ImageIds: [imageId] }));

  const base = { name: Images[0]?.Name ?? '' };
  const recipe = images.image({ version: '1.8.7', architecture: 'x86_64', settings: {}, base });
  await bake(testbed, await load(recipe, requireUpdated), { mode: 'test' });
  expect(testbed.events).toContainEqual({
    kind: 'note',
    text: expect.stringMatching(
      /^package updates: [1-9]\d*; kernel package: linux-image-1.0-test 0.1$/,
    ) as string,
  });
});
