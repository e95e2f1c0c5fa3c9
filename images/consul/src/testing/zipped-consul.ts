import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const unpack = 'dpkg-deb';

/** Repacks the Consul binary of a Debian package as a zip file like HashiCorp's. */
export async function zippedConsul(debianPackage: string): Promise<Buffer> {
  const folder = await mkdtemp(join(tmpdir(), 'release-'));
  try {
    execFileSync(unpack, ['-x', debianPackage, join(folder, 'package')]);
    const binary = join(folder, 'package/usr/bin/consul');
    execFileSync('python3', ['-m', 'zipfile', '-c', 'consul.zip', binary], { cwd: folder });
    return await readFile(join(folder, 'consul.zip'));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
