import { readFile, realpath } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { poll, quoted, type SshSession, upload } from '@moult/aws/internal';
import { workspace } from '@moult/rehearsal';
import { execa } from 'execa';
import { z } from 'zod';

/** Node.js needs this library, which the machine images lack. */
const libatomic = '/usr/lib/x86_64-linux-gnu/libatomic.so.1';

/** The application's folder on its instance. */
const home = '/srv/orders';

/** The npm client library of each service. */
const libraries = { consul: 'consul', etcd: 'etcd3' } as const;

/** Upload timeout (ms). The Node.js binary is about 100 MB. */
const uploadMs = 120_000;
const commandMs = 30_000;

/** Timeout for an authorized application's first writes (ms). */
const beginsMs = 30_000;

const progressSchema = z.object({
  writes: z.int(),
  longestPauseMs: z.number(),
  refusal: z.string().nullable(),
});
const resultSchema = z.object({
  writes: z.int(),
  longestPauseMs: z.number(),
  /** The write pauses, in epoch milliseconds. */
  pauses: z.array(z.object({ from: z.number(), to: z.number() })),
  lost: z.array(z.string()),
});

/** An application on its own instance, which uses the unmodified client library from npm. */
export class ApplicationMachine {
  readonly #session: SshSession;

  constructor(session: SshSession) {
    this.#session = session;
  }

  /** Installs Node.js, the library and the program, and starts the program. `files` are its configuration files. */
  async start(service: keyof typeof libraries, files: Readonly<Record<string, string>>): Promise<void> {
    await this.#place('/usr/local/bin/node', await readFile(process.execPath), 0o755);
    await this.#place(libatomic, await readFile(libatomic), 0o644);
    await this.#place(`${home}/library.tar`, await packed(libraries[service]), 0o644);
    await this.run(`tar -xf ${home}/library.tar -C ${home}`);
    await this.#give({
      ...files,
      'store.mjs': await written(`${service}.mjs`),
      'orders.mjs': await written('orders.mjs'),
    });
    await this.run(
      `systemd-run --quiet --unit orders --working-directory ${home} /usr/local/bin/node orders.mjs`,
    );
  }

  /**
   * Waits until the sample application has had this many writes (orders) acknowledged. On timeout, rejects with the application's last
   * error.
   */
  async hasWritten(orders: number): Promise<void> {
    await poll(
      async () => {
        const seen = await this.progress();
        if (seen !== null && seen.writes >= orders) return { kind: 'done', value: undefined };
        return { kind: 'not-yet', because: JSON.stringify(seen) };
      },
      { what: 'the application', everyMs: 500, deadlineMs: beginsMs },
    );
  }

  /** Runs another of the application's programs once, and returns its output. */
  async runOnce(
    program: string,
    args: readonly string[],
    files: Readonly<Record<string, string>>,
  ): Promise<string> {
    await this.#give({ ...files, [program]: await written(program) });
    return this.run(`cd ${home} && node ${[program, ...args].map(quoted).join(' ')}`);
  }

  /** Tests whether a TCP port of another instance is reachable. */
  async reaches(host: string, port: number): Promise<'open' | 'shut'> {
    const tried = `timeout 3 bash -c '</dev/tcp/${host}/${String(port)}' 2>/dev/null`;
    return (await this.run(`${tried} && echo open || echo shut`)) === 'open' ? 'open' : 'shut';
  }

  /** The sample application's progress; null before its first write. */
  async progress(): Promise<z.infer<typeof progressSchema> | null> {
    const text = await this.run(`cat ${home}/progress.json 2>/dev/null || true`);
    return text === '' ? null : progressSchema.parse(JSON.parse(text));
  }

  /** Stops the application, and returns its final result. */
  async stop(): Promise<z.infer<typeof resultSchema>> {
    await this.run(`touch ${home}/stop`);
    const text = await this.run(
      `for i in $(seq 25); do [ -e ${home}/result.json ] && exec cat ${home}/result.json; sleep 1; done; journalctl -u orders -n 20 --no-pager >&2; exit 1`,
    );
    return resultSchema.parse(JSON.parse(text));
  }

  /** Runs a shell script as root on the instance, and returns its output. Rejects if it fails. */
  async run(script: string): Promise<string> {
    const { ended, stdout, stderr } = await this.#session.exec(`sudo -n sh -c ${quoted(script)}`, {
      deadlineMs: commandMs,
    });
    if (ended.kind === 'exited' && ended.code === 0) return stdout.trim();
    throw new Error(`${script}: ${JSON.stringify(ended)} ${stderr}`);
  }

  /** Uploads files into the application's folder. */
  async #give(files: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, text] of Object.entries(files))
      await this.#place(`${home}/${name}`, Buffer.from(text), 0o600);
  }

  #place(path: string, content: Uint8Array, mode: number): Promise<void> {
    return upload(this.#session, { path, content, mode }, { deadlineMs: uploadMs });
  }
}

/** Reads the source of one of the application's programs. */
function written(name: string): Promise<string> {
  return readFile(join(import.meta.dirname, 'application', name), 'utf8');
}

/** Packs an installed npm package and all its dependencies into a tar archive. */
async function packed(library: string): Promise<Uint8Array> {
  const folders = new Set<string>();
  const visit = async (name: string, from: string): Promise<void> => {
    const folder = await folderOf(name, from);
    if (folders.has(folder)) return;
    folders.add(folder);
    const manifest = z
      .object({ dependencies: z.record(z.string(), z.string()).default({}) })
      .parse(JSON.parse(await readFile(join(folder, 'package.json'), 'utf8')));
    for (const dependency of Object.keys(manifest.dependencies)) await visit(dependency, folder);
  };
  await visit(library, import.meta.dirname);
  const names = [...folders].map((folder) => relative(workspace, folder));
  const { stdout } = await execa('tar', ['-C', workspace, '-cf', '-', ...names], { encoding: 'buffer' });
  return stdout;
}

/** Finds a package in the nearest `node_modules`, as Node.js resolves it. */
async function folderOf(name: string, from: string): Promise<string> {
  for (const at of createRequire(join(from, 'index.js')).resolve.paths(name) ?? []) {
    const folder = await realpath(join(at, name)).catch(() => null);
    if (folder !== null) return folder;
  }
  throw new Error(`${name} is not installed: ${dirname(from)} needs it`);
}
