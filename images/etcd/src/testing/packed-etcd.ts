import { execFileSync } from 'node:child_process';
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const unpack = 'dpkg-deb';

/** Repacks the binaries of Debian packages like etcd's own archive, in a folder named after the version. */
export async function packedEtcd(debianPackages: readonly string[], version: string): Promise<Buffer> {
  const folder = await mkdtemp(join(tmpdir(), 'release-'));
  const name = `etcd-v${version}-linux-amd64`;
  try {
    for (const file of debianPackages) execFileSync(unpack, ['-x', file, join(folder, 'package')]);
    await cp(join(folder, 'package/usr/bin'), join(folder, name), { recursive: true });
    execFileSync('tar', ['-czf', 'etcd.tar.gz', name], { cwd: folder });
    return await readFile(join(folder, 'etcd.tar.gz'));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
