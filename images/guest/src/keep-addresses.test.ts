// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const script = join(import.meta.dirname, '../node/files/lib/keep-addresses');

test('every systemd-networkd network keeps addresses that were added externally', () => {
  const root = mkdtempSync(join(tmpdir(), 'networkd-'));
  try {
    const [own, written] = [join(root, 'etc/systemd/network'), join(root, 'run/systemd/network')];
    for (const folder of [own, written]) mkdirSync(folder, { recursive: true });
    writeFileSync(join(own, 'lan.network'), '');
    writeFileSync(join(written, '10-netplan-ens5.network'), '');
    const text = readFileSync(script, 'utf8').replaceAll(/(?=\/(?:etc|run|usr\/lib)\/systemd)/g, root);
    // Run the script twice: it runs at every start of systemd-networkd, so it must be idempotent.
    for (let start = 0; start < 2; start += 1) execFileSync('sh', ['-c', text]);
    for (const network of ['lan', '10-netplan-ens5'])
      expect(readFileSync(join(written, `${network}.network.d/moult.conf`), 'utf8')).toBe(
        '[Network]\nKeepConfiguration=static\n',
      );
  } finally {
    rmSync(root, { recursive: true });
  }
});
