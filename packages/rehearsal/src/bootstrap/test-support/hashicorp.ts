import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { formatPlatform, providerVersion } from '@moult/operator/internal/provider-cache';
import { execa } from 'execa';
import { zipSync } from 'fflate';
import { fetchWithin } from '../fetch.js';
import type { Machine } from '../probe.js';

/** HashiCorp's download site and registry on loopback. */
export interface HashiCorp extends Disposable {
  readonly origin: string;
  /** The served files, by path. */
  readonly files: Map<string, Uint8Array | string>;
  /** The paths of all GET requests. */
  readonly requests: readonly string[];
  /** Fetches the path of a URL from this server. */
  readonly fetch: Machine['fetch'];
}

/** Starts a server without files. */
export async function serveHashiCorp(): Promise<HashiCorp> {
  const files: HashiCorp['files'] = new Map();
  const requests: string[] = [];
  const server = createServer(({ method, url = '' }, response) => {
    if (method === 'GET') requests.push(url);
    response.writeHead(files.has(url) ? 200 : 404, { connection: 'close' }).end(files.get(url));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
  return {
    origin,
    files,
    requests,
    fetch: (url, timeoutMs) => fetchWithin(`${origin}${new URL(url).pathname}`, timeoutMs),
    [Symbol.dispose]: () => void server.close(),
  };
}

/** A release archive: the program and LICENSE.txt, deflated and without a folder (https://github.com/hashicorp/terraform/pull/35064). */
export function packRelease(
  program: string,
  script: string,
): { readonly zip: Uint8Array; readonly sha256: string } {
  const zip = zipSync({
    'LICENSE.txt': Buffer.from('licence'),
    [program]: [Buffer.from(`#!/bin/sh\n${script}\n`), { os: 3, attrs: 0o755 << 16 }],
  });
  return { zip, sha256: createHash('sha256').update(zip).digest('hex') };
}

/**
 * Publishes a small provider, signed with a new key in `gpgHome`, and returns the paths of its archive and its checksums. The protocol is
 * https://developer.hashicorp.com/terraform/internals/provider-registry-protocol, and the file names are those in
 * https://gist.github.com/ndrpnt/5bd53c1199f78a6498cbad87a0d8fd75.
 */
export async function publishProvider(
  { files, origin }: HashiCorp,
  gpgHome: string,
): Promise<Readonly<Record<'archive' | 'checksums', string>>> {
  const platform = formatPlatform(process);
  const [os = '', arch = ''] = platform.split('_');
  const folder = `/terraform-provider-aws/${providerVersion}`;
  const filename = `terraform-provider-aws_${providerVersion}_${platform}.zip`;
  const archive = `${folder}/${filename}`;
  const checksums = `${folder}/terraform-provider-aws_${providerVersion}_SHA256SUMS`;
  const { zip, sha256 } = packRelease(`terraform-provider-aws_v${providerVersion}_x5`, 'exit 1');
  const list = `${sha256}  ${filename}\n`;
  const { key, signature } = await sign(list, gpgHome);
  const protocols = ['5.0'];
  const versions = [{ version: providerVersion, protocols, platforms: [{ os, arch }] }];
  const download = {
    protocols,
    os,
    arch,
    filename,
    download_url: `${origin}${archive}`,
    shasums_url: `${origin}${checksums}`,
    shasums_signature_url: `${origin}${checksums}.72D7468F.sig`,
    shasum: sha256,
    signing_keys: { gpg_public_keys: [{ ascii_armor: key }] },
  };
  files.set(archive, zip).set(checksums, list).set(`${checksums}.72D7468F.sig`, signature);
  files.set('/.well-known/terraform.json', JSON.stringify({ 'providers.v1': '/v1/providers/' }));
  files.set('/v1/providers/hashicorp/aws/versions', JSON.stringify({ versions }));
  files.set(
    `/v1/providers/hashicorp/aws/${providerVersion}/download/${os}/${arch}`,
    JSON.stringify(download),
  );
  return { archive, checksums };
}

async function sign(
  text: string,
  home: string,
): Promise<{ readonly key: string; readonly signature: Uint8Array }> {
  const options = { env: { GNUPGHOME: home } };
  try {
    await execa(
      'gpg',
      ['--batch', '--passphrase=', '--quick-generate-key', 'test', 'rsa2048', 'sign'],
      options,
    );
    const signed = await execa('gpg', ['--detach-sign'], {
      ...options,
      input: text,
      encoding: 'buffer',
      stripFinalNewline: false,
    });
    return { key: (await execa('gpg', ['--armor', '--export'], options)).stdout, signature: signed.stdout };
  } finally {
    await execa('gpgconf', ['--kill', 'gpg-agent'], options);
  }
}
