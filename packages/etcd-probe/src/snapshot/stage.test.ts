// @module-tag programs
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { NodeScript } from '@moult/service';
import { expect, test } from 'vitest';
import { stageSnapshots } from './stage.js';

const login = { name: 'root', password: `it's "$secret"` };

const savingEtcdctl = `echo "$* as $ETCDCTL_USER $ETCDCTL_PASSWORD" >../call
for file; do :; done
echo 'Snapshot saved'
printf staged >"$file"`;

/** Receives a snapshot through a real shell, in which these programs are replaced. The database has 1 GiB. */
async function receive(
  programs: Record<string, string> = {},
  write = (): Promise<void> => Promise.resolve(),
) {
  using root = mkdtempDisposableSync(join(tmpdir(), 'stage-'));
  const [bin, data] = [join(root.path, 'bin'), join(root.path, 'etcd')];
  for (const folder of [bin, data]) mkdirSync(folder);
  writeFileSync(join(root.path, 'call'), '');
  const defaults = {
    setpriv: 'shift 4; exec "$@"',
    etcdctl: savingEtcdctl,
    stat: 'echo 1073741824',
    df: 'echo Avail; echo 3000000000',
  };
  for (const [name, script] of Object.entries({ ...defaults, ...programs }))
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}`, { mode: 0o755 });
  const run = async (_: string, script: NodeScript) => {
    const child = spawn('sh', { env: { PATH: `${bin}:/usr/bin:/bin` } });
    const [closed, stderr] = [once(child, 'close'), text(child.stderr)];
    child.stdin.end(script.text.replace('/var/lib/moult/data/etcd', data).replace('/usr/local/bin', bin));
    for await (const bytes of child.stdout) await script.onOutput?.(bytes as Buffer);
    await closed;
    return { code: child.exitCode ?? 1, stdout: '', stderr: await stderr };
  };
  let content = '';
  const received = await stageSnapshots(
    { node: 'kv-2', run, readLogin: () => Promise.resolve(login) },
    async (sink) => {
      await sink.write(Buffer.from('streamed'));
      return { bytes: 8, sha256: '' };
    },
  )({
    write: (chunk) => {
      content += Buffer.from(chunk).toString();
      return write();
    },
  });
  const call = readFileSync(join(root.path, 'call'), 'utf8');
  return { content, isStaged: received.isStaged, call, left: readdirSync(data) };
}

test('a snapshot is saved on the node with the login in the environment, downloaded and removed', async () => {
  const { call, ...result } = await receive();
  expect(result).toEqual({ content: 'staged', isStaged: true, left: [] });
  const [words, variables] = call.trim().split(' as ');
  expect(words).toContain('--cert /run/etcd/secrets/server-kv-2 ');
  expect([words?.includes('secret"'), variables]).toEqual([false, `root ${login.password}`]);
});

test('a volume without room for twice the database saves nothing, and the snapshot is streamed', async () => {
  expect(await receive({ df: 'echo Avail; echo 2200000000' })).toEqual({
    content: 'streamed',
    call: '',
    left: [],
  });
});

test('a failed save leaves no file, and the snapshot is streamed', async () => {
  expect(await receive({ etcdctl: `${savingEtcdctl}; exit 1` })).toMatchObject({
    content: 'streamed',
    left: [],
  });
});

test('a download that breaks off is an error, and so is a full local disk', async () => {
  await expect(receive({ cat: 'printf sta; echo broken >&2; exit 1' })).rejects.toThrow('broken');
  await expect(receive({}, () => Promise.reject(new Error('disk full')))).rejects.toThrow('disk full');
});
