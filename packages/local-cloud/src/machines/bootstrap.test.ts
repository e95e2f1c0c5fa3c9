// @module-tag programs
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Docker from 'dockerode';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { bootstrap, type WantedRoot } from './bootstrap.js';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'bootstrap-'));
  return () => rm(folder, { recursive: true, force: true });
});

/** Puts a program of this name first on the PATH. */
async function onPath(name: string, script: string): Promise<void> {
  await writeFile(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH'] ?? ''}`);
  onTestFinished(() => void vi.unstubAllEnvs());
}

/** Starts a fake Docker engine that accepts image imports and, like Docker, closes a connection whose request headers do not arrive in time. */
async function engine(answer: { readonly status: number; readonly headMs: number }): Promise<{
  readonly docker: Docker;
  readonly imported: string[];
}> {
  const imported: string[] = [];
  const server = createServer((incoming, response) => {
    let body = '';
    incoming.on('data', (chunk: Buffer) => (body += chunk.toString()));
    if (answer.status !== 200) response.writeHead(answer.status).end('{"message":"no room"}');
    else
      incoming.on('end', () => {
        if (incoming.method === 'POST') imported.push(body);
        response.end('{"status":"done"}');
      });
  });
  server.on('connection', (socket) => {
    const timer = setTimeout(() => socket.destroy(), answer.headMs);
    server.once('request', () => clearTimeout(timer));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  return { docker: new Docker({ protocol: 'http', host: '127.0.0.1', port }), imported };
}

function wanted(told: string[] = []): WantedRoot {
  return {
    tag: 'base:unfinished',
    suite: 'bookworm',
    kind: 'plain',
    tell: (phase) => told.push(phase),
    signal: undefined,
  };
}

test("a bootstrap slower than the engine's header timeout is still imported, and reports progress", async () => {
  await onPath('mmdebstrap', 'echo "I: extracting archives..." >&2; sleep 1; printf files');
  const { docker, imported } = await engine({ status: 200, headMs: 300 });
  const told: string[] = [];
  await bootstrap(docker, wanted(told));
  expect(imported).toEqual(['files']);
  expect(told).toEqual(['extracting archives']);
});

test('a failed bootstrap is reported with its error, without its progress lines', async () => {
  await onPath('mmdebstrap', 'echo "I: running apt-get update..." >&2; echo "E: no such suite" >&2; exit 25');
  const { docker, imported } = await engine({ status: 200, headMs: 300 });
  await expect(bootstrap(docker, wanted())).rejects.toThrow('mmdebstrap failed (exit 25): E: no such suite');
  expect(imported).toEqual([]);
});

/** A fake bootstrap that overfills the pipe and records its termination in a file. */
const endless =
  'trap \'echo ended >"${0%/*}/end"; exit 1\' TERM; echo "I: extracting archives..." >&2; while :; do printf %65536d 0; sleep 0.01; done';

test.each([
  ['Docker rejects the import', { status: 500, headMs: 300 }, false],
  ['the caller aborts', { status: 200, headMs: 300 }, true],
])('if %s, the bootstrap process stops too', async (_, answer, isGivenUp) => {
  await onPath('mmdebstrap', endless);
  const { docker } = await engine(answer);
  const waiting = new AbortController();
  const tell = (): void => {
    if (isGivenUp) waiting.abort();
  };
  await expect(bootstrap(docker, { ...wanted(), tell, signal: waiting.signal })).rejects.toThrow();
  await expect
    .poll(() => readFile(join(folder, 'end'), 'utf8').catch(() => ''), { timeout: 10_000 })
    .toBe('ended\n');
});
