import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { cleanScript } from './clean-script.js';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'clean-'));
});
afterEach(() => rmSync(root, { recursive: true }));

/**
 * Builds a root file system on tmpfs with the host's programs mounted read-only, in its own mount namespace. Its fake systemd logs to
 * syslog for as long as the syslog daemon runs.
 */
const machine = `set -eu
mount -t tmpfs none "$1"
cd "$1"
mkdir usr dev proc etc etc/ssh root home tmp run var var/log var/tmp var/lib fakes
for name in bin sbin lib lib64; do ln -s "usr/$name" "$name"; done
mount --bind /usr usr
mount -o remount,bind,ro usr
mount --bind /dev dev
mount -t proc proc proc
cat >fakes/systemctl <<'SYSTEMD'
#!/bin/sh
case "$*" in *rsyslog.service*) : >/run/silent ;; esac
[ -e /run/silent ] || echo "systemd: $*" >>/var/log/syslog
SYSTEMD
printf '#!/bin/sh\\nsystemctl log-of "$0"\\n' >fakes/cloud-init
cp fakes/cloud-init fakes/apt-get
cp fakes/cloud-init fakes/journalctl
cp fakes/cloud-init fakes/sync
chmod 755 fakes/*
echo 'somebody logged in' >var/log/auth.log
chroot . env PATH="/fakes:$PATH" sh -c "$2" >&2
find var/log -type f -size +0 -exec grep -H . {} +|| :
`;

test('every log is empty after cleaning, even if syslog records the cleaning itself', () => {
  const left = execFileSync('unshare', ['--mount', 'sh', '-c', machine, 'sh', root, cleanScript], {
    encoding: 'utf8',
  });
  expect(left).toBe('');
});
