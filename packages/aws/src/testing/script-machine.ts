import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { EC2Client } from '@aws-sdk/client-ec2';
import { AdoptedObserver, type AdoptedObserverOptions } from '../adopted/adopted-observer.js';
import { S3ArchiveDigests } from '../adopted/archive-digests.js';
import { AdoptedGuests } from '../adopted/guests.js';
import type { AdoptedNode } from '../adopted/site.js';
import type { SshSession } from '../ssh/session.js';
import { MemoryS3 } from './memory-s3.js';

/**
 * A directory that simulates an instance of an adopted cluster with the unit `kv`, on which the real adapters run their real scripts.
 * `disk` is the data volume's mount point. Fake programs replace systemd and the mount commands.
 */
export class ScriptMachine implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'script-machine-'));
  /** The id of the current root volume. */
  root = 'vol-old';
  node: AdoptedNode;
  /** The state bucket. */
  readonly bucket: MemoryS3 = new MemoryS3();

  constructor() {
    const mount = { at: this.path('disk'), uuid: 'u', type: 'ext4', options: 'nofail' };
    const data = this.path('disk/kv');
    this.node = { name: 'kv-1', instance: 'i-1', zone: 'a', address: '', volume: 'vol-1', data, mount };
    for (const file of ['etc/fstab', 'mounted', 'disk/kv/db', 'nvme-Amazon_Elastic_Block_Store_vol1'])
      this.write(file, '');
    const programs = {
      systemctl: `cd ${this.#folder}
for unit; do :; done
unit=\${unit%.service}
state=$(cat "state/$unit" 2>/dev/null || echo inactive)
case $1:\${3:-} in
show:ActiveState) echo "$state" ;;
show:SubState) echo "$state" | sed 's/^active/running/' ;;
show:User) cat "user/$unit" 2>/dev/null ;;
show:*) cat "property/$3" 2>/dev/null ;;
stop:*) [ ! -e "on-stop/$unit" ] || sh "on-stop/$unit"; { cat stopped-state 2>/dev/null || echo inactive; } >"state/$unit"; echo "stop $unit" >>calls ;;
start:*) echo active >"state/$unit"; echo "start $unit" >>calls ;;
esac`,
      findmnt: `case $(readlink -m "$4")/ in ${mount.at}/*) [ ! -e ${this.path('mounted')} ] || exec echo ${mount.at} ;; esac; echo /`,
      mount: `: >${this.path('mounted')}`,
      umount: `rm ${this.path('mounted')}; echo umount >>${this.path('calls')}`,
      chown: `echo "$*" >>${this.path('chowns')}`,
      blkid: 'echo u',
      unshare: 'exit 1',
      ...Object.fromEntries(['lsblk', 'journalctl', 'sync', 'systemd-escape'].map((name) => [name, ':'])),
    };
    for (const [name, text] of Object.entries(programs))
      this.write(`tools/${name}`, `#!/bin/sh\n${text}\n`, 0o755);
    this.write('state/kv', 'active');
  }

  path(name: string): string {
    return join(this.#folder, name);
  }

  write(name: string, text: string, mode = 0o644): void {
    mkdirSync(dirname(this.path(name)), { recursive: true });
    writeFileSync(this.path(name), text, { mode });
  }

  /** Reads a file of the simulated instance; null if it does not exist. */
  read(name: string): string | null {
    return existsSync(this.path(name)) ? readFileSync(this.path(name), 'utf8') : null;
  }

  /** Boots an empty root volume, with the data volume mounted. */
  replaceRoot(root: string): void {
    for (const name of ['etc', 'var', 'calls']) rmSync(this.path(name), { recursive: true, force: true });
    for (const file of ['etc/fstab', 'mounted']) this.write(file, '');
    this.root = root;
  }

  /** Performs one of the engine's effects. */
  act(effect: 'mount' | 'startService' | 'stopService'): Promise<unknown> {
    const request = { instance: 'i-1', root: this.root, format: 'never', mode: 'rejoin' };
    const digests = new S3ArchiveDigests(this.bucket.client(), { bucket: 'state', prefix: 'carried-files/' });
    return new AdoptedGuests(this.parts, digests)[effect](request as never, { notAfter: Infinity } as never);
  }

  /** The instance's status, as the engine observes it. */
  async observe(): Promise<unknown> {
    const ec2Reads = new EC2Client({ region: 'us-east-1' });
    return (await new AdoptedObserver({ ...this.parts, ec2Reads }).guests(['i-1']))[0]?.answer;
  }

  get parts(): Omit<AdoptedObserverOptions, 'ec2Reads'> {
    const exec: SshSession['exec'] = (command, { input }) => {
      const script = String(input)
        .replaceAll(/(?<!\w)\/(etc|var\/lib)\//g, `${this.#folder}/$1/`)
        .replaceAll(/(?<= |=)\/(proc\/\[|var\/log|opt\/|usr\/local\/|run\/)/g, `${this.#folder}/$1`)
        .replaceAll('/dev/disk/by-id', this.#folder);
      const env = { PATH: `${this.path('tools')}:${process.env['PATH'] ?? ''}` };
      const options = { input: script, encoding: 'utf8', env } as const;
      const { status, stdout, stderr } = spawnSync('sh', ['-c', command.replace('sudo -n ', '')], options);
      return Promise.resolve({ ended: { kind: 'exited', code: status ?? 1 }, stdout, stderr });
    };
    const session = { target: { name: 'i-1' }, exec } as SshSession;
    const sshPool = { open: () => Promise.resolve(session), drop: () => undefined };
    return { site: { name: 'kv', unit: 'kv', nodes: [this.node] }, sshPool, now: () => 0 };
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true });
  }
}
