import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import type { Laboratory } from '@moult/laboratory';
import Consul from 'consul';
import type { Issued } from './application.js';

const guide = join(import.meta.dirname, '../../../../../../docs/services/consul.md');

/** The server address in the guide's example code, which this helper replaces with that of a tunnel. */
const named = "host: '10.0.0.16', port: 8501";

/**
 * Writes a key with Consul's npm client, configured by the guide's code and the issued files, through a loopback tunnel. Returns the stored
 * value. Rejects with the server's error.
 */
export async function putByGuide(lab: Laboratory, { files }: Issued, key: string): Promise<string | null> {
  const blocks = [...(await readFile(guide, 'utf8')).matchAll(/^```js\n(.*?)^```$/gms)];
  const lines = blocks.map(([, text = '']) => text).find((text) => text.includes(named));
  if (lines === undefined) throw new Error('the guide connects to no server of Consul');
  await using opened = await lab.openForObservation();
  const [first = ''] = opened.reach.nodes;
  const dial = await opened.reach.forward(first, 8501);
  const server = createServer((socket) => {
    dial().then(
      (member) => socket.pipe(member).pipe(socket),
      (error: unknown) => socket.destroy(error as Error),
    );
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const here = `host: '127.0.0.1', port: ${String((server.address() as AddressInfo).port)}`;
  const readFileSync = (name: string): string => files[name] ?? '';
  const consul = runInNewContext(`${lines.replace(named, here)}\nconsul`, { Consul, readFileSync }) as Consul;
  try {
    await consul.kv.set(key, 'paid');
    return (await consul.kv.get(key))?.Value ?? null;
  } finally {
    consul.destroy();
    server.close();
  }
}
