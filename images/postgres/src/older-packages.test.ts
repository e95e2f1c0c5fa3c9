// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const script = readFileSync(join(import.meta.dirname, '../recipe/provision/15-older-packages.sh'), 'utf8');

/** Stand-ins for apt, whose `update` prints the sources that it would fetch. */
const programs = {
  'apt-config': `echo "list='$PWD/sources.list' parts='$PWD/parts'"`,
  'apt-get':
    'case $* in *update) for word; do case $word in *SourceParts=*) cat "${word#*=}"/* ;; esac; done ;; esac',
};

test("with the sources of Debian's AMI, older packages come only from bookworm and bookworm-security", () => {
  const cwd = mkdtempSync(join(tmpdir(), 'older-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, 'parts'));
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(cwd, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  writeFileSync(join(cwd, 'os-release'), 'VERSION_CODENAME=trixie\n');
  writeFileSync(join(cwd, 'sources.list'), 'deb http://mirror/debian trixie-proposed-updates main\n');
  writeFileSync(
    join(cwd, 'parts/debian.sources'),
    'Suites: trixie trixie-updates trixie-backports\n\nSuites: trixie-security\n',
  );
  const env = { PATH: `${cwd}:${process.env['PATH'] ?? ''}`, MOULT_PARAMETER_OLDER_PACKAGES: 'libicu72' };
  const sources = execFileSync('sh', ['-c', script.replace('/etc/os-release', 'os-release')], {
    cwd,
    env,
    encoding: 'utf8',
  });
  expect(new Set(sources.match(/(bookworm|trixie)\S*/g))).toEqual(new Set(['bookworm', 'bookworm-security']));
});
