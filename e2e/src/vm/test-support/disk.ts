import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { images } from '@moult/etcd-images/cluster';
import { checkDefinition, definitionDigest, type LoadedDefinition } from '@moult/image-builder/internal';
import {
  BuildLog,
  type Machine,
  obtainAll,
  provision,
  upload,
} from '@moult/image-builder/internal/build-steps';
import { execa } from 'execa';
import { buildOnce, cache, installQemu, suites } from './cache.js';

/** The operating system of a virtual machine. */
export interface Guest {
  readonly debian: 12 | 13;
  readonly architecture: 'amd64' | 'arm64';
}

/** A guest and the folder with its `disk.raw`, `vmlinuz` and `initrd.img`. */
export interface Disk extends Guest {
  readonly folder: string;
}

/** The factor on Moult's time limits. Emulated programs run ten to twenty times slower, and the limits have a margin of their own. */
export const slowdown = 10;

const runScript = (name: string, ...args: string[]) =>
  execa('sh', [join(import.meta.dirname, name), ...args]);
const readScript = (name: string) => readFile(join(import.meta.dirname, name), 'utf8');

/** Installs QEMU and builds an unsealed disk with the etcd recipe. Provisioning runs in a chroot, because a guest cannot reach apt. */
export async function provideDisk(guest: Guest): Promise<Disk> {
  const { debian, architecture } = guest;
  await installQemu(architecture);
  const name = `${suites[debian]}-${architecture}`;
  const packages = await readScript('bootstrap.sh');
  const base = await buildOnce(`${name}-base`, [packages], (output) =>
    runScript('bootstrap.sh', output, suites[debian], architecture),
  );
  const recipe = images.image({
    version: '3.5.16',
    settings: {},
    debian,
    architecture: architecture === 'amd64' ? 'x86_64' : 'arm64',
  });
  const loaded = await checkDefinition(recipe, { file: 'the etcd recipe', folder: import.meta.dirname });
  const inputs = [
    packages,
    await readScript('unpack.sh'),
    await readScript('pack.sh'),
    definitionDigest(loaded),
  ];
  const folder = await buildOnce(`${name}-disk`, inputs, async (output) => {
    await runScript('unpack.sh', join(base, 'root.tar'), join(output, 'root'));
    await provisionChroot(output, loaded);
    await runScript('pack.sh', output);
  });
  return { ...guest, folder };
}

async function provisionChroot(folder: string, loaded: LoadedDefinition): Promise<void> {
  await using log = new BuildLog(folder, 'provision.log');
  const context = { environment: process.env, watch: () => undefined };
  const sources = await obtainAll(loaded, {
    ...context,
    cacheDir: join(cache, '../sources'),
    sourceKind: 'debian',
  });
  const machine = createChrootMachine(join(folder, 'root'));
  await upload(machine, { ...context, loaded, sources, log });
  await provision(machine, { ...context, loaded, sources, log });
}

function createChrootMachine(root: string): Machine {
  // The namespaces end with each command, so that no mount or process outlives it.
  const enter = ['--pid', '--kill-child', `--mount-proc=${root}/proc`, 'chroot', root];
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', http_proxy: process.env['http_proxy'] ?? '' };
  const run = execa({ env, extendEnv: false, killSignal: 'SIGKILL' });
  return {
    name: root,
    async run(script, { deadlineSeconds, onOutput }) {
      const timeout = deadlineSeconds * 1000 * slowdown;
      const options = { timeout, all: true, reject: false, stdin: 'ignore' } as const;
      const {
        all: tail,
        exitCode: code = 1,
        timedOut,
      } = await run('unshare', [...enter, 'sh', '-c', script], options);
      onOutput?.(tail);
      return { tail, ended: timedOut ? { kind: 'deadline', afterMs: timeout } : { kind: 'exited', code } };
    },
    async place(files) {
      const script = 'mkdir -p "${1%/*}"; cat >"$1"; chown "$2" "$1"; chmod "$3" "$1"';
      for (const { path, content: input, mode, owner = 'root:root' } of files)
        await run('unshare', [...enter, 'sh', '-ec', script, 'sh', path, owner, mode.toString(8)], { input });
    },
  };
}
