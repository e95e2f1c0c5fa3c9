import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';

/** The files of a server, by path. */
export type Files = ReadonlyMap<string, Buffer>;

/** Debian 11 in miniature. The package `tool` is a security update, and depends on `library` from the main suite. */
const suites = [
  { root: 'debian', suite: 'bullseye', control: 'Package: library\n' },
  { root: 'debian', suite: 'bullseye-updates', control: 'Package: updated\n' },
  { root: 'debian', suite: 'bullseye-backports', control: 'Package: backported\n' },
  { root: 'debian-security', suite: 'bullseye-security', control: 'Package: tool\nDepends: library\n' },
] as const;

/** A signed set of suites, as published during their support and as it remains afterwards. */
export interface PublishedDebian {
  /** The path of the public key. */
  readonly keyring: string;
  readonly current: Files;
  /** The same files, but every Release file except the main suite's has expired. */
  readonly expired: Files;
}

const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');

/** Creates `folder`, and in it builds the packages and signs their indexes with a new key. */
export async function publishDebian(folder: string): Promise<PublishedDebian> {
  const home = join(folder, 'gnupg');
  await mkdir(home, { recursive: true });
  const gpg = (args: readonly string[], input = '') =>
    execa('gpg', ['--homedir', home, '--batch', ...args], { input, stripFinalNewline: false });
  const sign = async (text: string): Promise<Buffer> =>
    Buffer.from((await gpg(['--clearsign'], text)).stdout);
  const keyring = join(folder, 'keyring.gpg');
  const current = new Map<string, Buffer>();
  const expiredReleases = new Map<string, Buffer>();
  try {
    await gpg(['--passphrase', '', '--quick-generate-key', 'Test archive', 'ed25519', 'sign']);
    await gpg(['--output', keyring, '--export']);
    for (const { root, suite, control } of suites) {
      const fields = `${control}Version: 1\nArchitecture: all\nMaintainer: Test\nDescription: test\n`;
      const deb = await buildPackage(join(folder, suite), fields);
      const file = `pool/main/${suite}_1_all.deb`;
      current.set(`/${root}/${file}`, deb);
      const packages = Buffer.from(
        `${fields}Filename: ${file}\nSize: ${deb.length}\nSHA256: ${sha256(deb)}\n`,
      );
      const indexes = { 'main/binary-amd64/Packages': packages, 'main/source/Sources': Buffer.alloc(0) };
      let release = `Codename: ${suite}\nDate: Mon, 31 Aug 2026 21:13:04 UTC\nArchitectures: amd64\nComponents: main\nSHA256:\n`;
      for (const [path, index] of Object.entries(indexes)) {
        const packed = gzipSync(index);
        current.set(`/${root}/dists/${suite}/${path}.gz`, packed);
        release += ` ${sha256(index)} ${index.length} ${path}\n ${sha256(packed)} ${packed.length} ${path}.gz\n`;
      }
      const inRelease = `/${root}/dists/${suite}/InRelease`;
      current.set(inRelease, await sign(release));
      if (suite !== 'bullseye')
        expiredReleases.set(inRelease, await sign(`Valid-Until: Mon, 07 Sep 2026 21:13:04 UTC\n${release}`));
    }
  } finally {
    await execa('gpgconf', ['--homedir', home, '--kill', 'gpg-agent']);
  }
  return { keyring, current, expired: new Map([...current, ...expiredReleases]) };
}

async function buildPackage(folder: string, control: string): Promise<Buffer> {
  await mkdir(join(folder, 'DEBIAN'), { recursive: true });
  await writeFile(join(folder, 'DEBIAN/control'), control);
  // Ubuntu's default is zstd, which Debian 11 cannot unpack.
  await execa('dpkg-deb', ['-Zgzip', '--build', folder]);
  return readFile(`${folder}.deb`);
}

/** Returns the files whose path does not contain `part`. */
export function omitFiles(files: Files, part: string): Files {
  return new Map([...files].filter(([path]) => !path.includes(part)));
}

/** A server on loopback, whose files a test may replace. */
export interface DebianServer extends Disposable {
  readonly url: string;
  readonly requests: readonly string[];
  files: Files;
}

/** Serves files on loopback, and responds with 404 to every other path. */
export async function serveFiles(files: Files): Promise<DebianServer> {
  const requests: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    requests.push(url);
    const file = served.files.get(url);
    response.statusCode = file === undefined ? 404 : 200;
    response.end(file);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const served: DebianServer = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    files,
    [Symbol.dispose]: () => {
      server.closeAllConnections();
      server.close();
    },
  };
  return served;
}
