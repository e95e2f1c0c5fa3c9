import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { probeSystemTools } from './system-packages.js';
import { createFakePath } from './test-support/fake-path.js';
import { machine } from './test-support/machine.js';

const withoutGpg = { ip: '', iptables: '', losetup: '', 'mkfs.ext4': '', nsenter: '', mmdebstrap: '' };
const keyring = 'debian-archive-keyring.gpg';

test('a machine with every tool and with the key of Debian’s archive lacks nothing', async () => {
  await using bin = await createFakePath({ ...withoutGpg, gpg: '' });
  for (const folder of ['usr/share/keyrings', 'etc/ssl/certs'])
    await mkdir(join(bin.path, folder), { recursive: true });
  await writeFile(join(bin.path, 'etc/ssl/certs/ca-certificates.crt'), '');
  await writeFile(join(bin.path, 'usr/share/keyrings', keyring), '');
  expect(await probeSystemTools(machine({ env: { PATH: bin.path }, systemRoot: bin.path }))).toMatchObject({
    kind: 'found',
    detail: `ip, iptables, losetup, mkfs.ext4, nsenter, mmdebstrap, gpg, ${keyring}, ca-certificates.crt`,
  });
});

// Ubuntu's mmdebstrap comes without the keyring and gpg, so apt would reject Debian's archive.
test('mmdebstrap alone is not enough: the key of Debian’s archive, and gpg to read it, are installed too', async () => {
  await using bin = await createFakePath(withoutGpg);
  const ubuntu = machine({ distributions: ['ubuntu', 'debian'], env: { PATH: bin.path } });
  expect(await probeSystemTools(ubuntu)).toMatchObject({
    kind: 'installable',
    what: "Debian's gpg, debian-archive-keyring, ca-certificates",
  });
  expect(await probeSystemTools({ ...ubuntu, distributions: ['fedora'] })).toMatchObject({
    kind: 'missing',
    reason: `not on this machine: gpg, ${keyring}.`,
    next: expect.stringContaining('gpg, debian-archive-keyring') as string,
  });
});
