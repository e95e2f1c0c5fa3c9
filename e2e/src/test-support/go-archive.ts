import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { imageStore } from '@moult/laboratory';
import { execa } from 'execa';

const cache = join(dirname(imageStore), 'go-archives');

const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');

/**
 * Builds a server from its module in `e2e/go-modules`, packs it like the publisher's archive, and returns a value for `service.source`.
 * It needs Go, and the first build takes minutes.
 */
export async function buildGoArchive(
  service: 'consul' | 'etcd',
  version: string,
): Promise<{ readonly file: string; readonly sha256: string }> {
  const module = resolve(import.meta.dirname, '../../go-modules', `${service}-${version}`);
  const inputs = await Promise.all(['go.mod', 'go.sum'].map((name) => readFile(join(module, name))));
  const name = `${service}-v${version}-linux-amd64`;
  const file = join(
    cache,
    `${name}-${sha256(Buffer.concat(inputs)).slice(0, 12)}.${service === 'etcd' ? 'tar.gz' : 'zip'}`,
  );
  if (!existsSync(file)) {
    await mkdir(cache, { recursive: true });
    const work = await mkdtemp(join(cache, 'build-'));
    try {
      const env = { CGO_ENABLED: '0', GOOS: 'linux', GOARCH: 'amd64' };
      // Consul 1.9 and 1.10 use a version of x/net that refers to private symbols of Go, which the linker rejects by default.
      const linkerFlags = '-ldflags=-s -w -checklinkname=0';
      await execa('go', ['build', '-buildvcs=false', linkerFlags, '-o', `${join(work, name)}/`, 'tool'], {
        cwd: module,
        env,
      });
      if (service === 'etcd') {
        await rename(join(work, name, 'server'), join(work, name, 'etcd'));
        await execa('tar', ['-czf', 'archive', name], { cwd: work });
      } else await execa('python3', ['-m', 'zipfile', '-c', 'archive', join(name, 'consul')], { cwd: work });
      await rename(join(work, 'archive'), file);
    } finally {
      await rm(work, { recursive: true });
    }
  }
  return { file, sha256: sha256(await readFile(file)) };
}
