import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import type { TeamFolder } from '../own-cluster/team-folder.js';

/** A proxy that refuses every request, so that builds stay off the publisher's servers and use the pinned jars. */
export interface RefusingProxy {
  readonly variables: Readonly<Record<string, string>>;
  close(): void;
}

/** Starts a refusing proxy on loopback. */
export async function startRefusingProxy(): Promise<RefusingProxy> {
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .resume()
      .end('HTTP/1.1 502 Bad Gateway\r\n\r\n'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { variables: { HTTPS_PROXY: `http://127.0.0.1:${String(port)}` }, close: () => void server.close() };
}

/** Defines a cluster in an empty folder, commits it, and expects that the rehearsal of its upgrade loses no acknowledged write. */
export async function expectLosslessRehearsal(
  team: TeamFolder,
  proxy: RefusingProxy,
  { name, before, after }: Readonly<Record<'after' | 'before' | 'name', string>>,
): Promise<void> {
  team.variables = { ...terraformVariables(), ...proxy.variables };
  await team.moult(`init ${name} --service-version ${before}`);
  await team.run('git', 'init', '-q');
  await team.run('git', 'add', 'moult.config.ts', 'package.json');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  await team.run('git', ...author, 'commit', '-qm', 'define');
  await team.edit(before, after);
  const said = await team.moult('rehearse');
  process.stdout.write(`${said}\n`);
  expect(said).toContain(`${before} → ${after}`);
  expect(said).toMatch(/^0 of [1-9][\d,]* acknowledged writes lost/m);
}
