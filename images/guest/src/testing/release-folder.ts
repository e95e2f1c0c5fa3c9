import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

/** A loopback HTTP server that imitates a publisher's download folder for one version. */
export interface ReleaseFolder extends AsyncDisposable {
  /** The folder's URL, without a trailing slash. */
  readonly url: string;
  /** The served files by name. A test may replace one. */
  readonly files: Map<string, Buffer | string>;
  /** The requested file names. */
  readonly asked: readonly string[];
}

/** Serves these files, and a list of their checksums as `sha256sum` writes it. */
export async function serveRelease(
  files: Readonly<Record<string, Buffer>>,
  list: string,
): Promise<ReleaseFolder> {
  const sums = Object.entries(files).map(
    ([name, content]) => `${createHash('sha256').update(content).digest('hex')}  ${name}\n`,
  );
  const served = new Map<string, Buffer | string>([...Object.entries(files), [list, sums.join('')]]);
  const asked: string[] = [];
  const server = createServer((request, response) => {
    const name = (request.url ?? '/').slice(1);
    asked.push(name);
    const file = served.get(name);
    if (file === undefined) response.writeHead(404).end();
    else response.end(file);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    files: served,
    asked,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}
