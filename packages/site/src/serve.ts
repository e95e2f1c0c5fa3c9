import { readFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import { extname, join, normalize } from 'node:path';

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
};

/** Serves a folder on loopback, and resolves once the port is open. Port 0 selects a free port. */
export async function serveFolder(folder: string, port: number): Promise<Server> {
  const server = createServer((request, response) => {
    void answer(folder, request.url ?? '/').then(({ status, type, body }) => {
      response.writeHead(status, { 'content-type': type }).end(body);
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject).listen(port, '127.0.0.1', resolve);
  });
  return server;
}

async function answer(
  folder: string,
  url: string,
): Promise<{ readonly status: number; readonly type: string; readonly body: Buffer | string }> {
  const missing = { status: 404, type: 'text/plain; charset=utf-8', body: 'There is no such page.\n' };
  try {
    // Normalizing from the root keeps `..` from leaving the folder.
    const path = normalize(`/${decodeURIComponent(new URL(url, 'http://localhost').pathname)}`);
    const file = join(folder, path.endsWith('/') ? `${path}index.html` : path);
    return {
      status: 200,
      type: types[extname(file)] ?? 'application/octet-stream',
      body: await readFile(file),
    };
  } catch {
    return missing;
  }
}
