import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { ResolvedCluster } from '../definition/resolved.js';

/** A definition with every default, and these changes. */
export function resolved(version = '3.5.16', changes: Partial<ResolvedCluster> = {}): ResolvedCluster {
  return {
    name: 'orders',
    service: { name: 'etcd', version, settings: {} },
    image: { architecture: 'x86_64', files: [], scripts: [], tests: [] },
    nodes: 3,
    instanceType: 't3.small',
    volume: { sizeGiB: 8, type: 'gp3' },
    network: {},
    clients: [],
    tags: {},
    monitoring: { policies: [], ports: [] },
    authentication: true,
    strategy: 'swap',
    ...changes,
  };
}

/** A temporary folder with these files. */
export function folderWith(files: Readonly<Record<string, string | Buffer>> = {}): string {
  const folder = mkdtempSync(join(tmpdir(), 'moult-definition-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return folder;
}
