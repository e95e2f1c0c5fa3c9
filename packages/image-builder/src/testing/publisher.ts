import { generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

/** A test publisher that signs documents with a single-packet OpenPGP key. */
export interface Publisher {
  /** The public key in ASCII armour. */
  readonly key: string;
  /** A detached signature, as `gpg --detach-sign` writes it. */
  sign(document: Buffer | string): Buffer;
  /** A signed message, as `gpg --clearsign` writes it. */
  clearSign(text: string): string;
}

const packet = (tag: number, body: Buffer): Buffer => {
  const head = Buffer.from([0x80 | (tag << 2) | 1, 0, 0]);
  head.writeUInt16BE(body.length, 1);
  return Buffer.concat([head, body]);
};

const number = (bytes: Buffer): Buffer => {
  const size = Buffer.alloc(2);
  size.writeUInt16BE(bytes.length * 8 - Math.clz32(bytes[0] ?? 0) + 24);
  return Buffer.concat([size, bytes]);
};

export function newPublisher(): Publisher {
  const pair: { publicKey: KeyObject; privateKey: KeyObject } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
  });
  const { n = '', e = '' } = pair.publicKey.export({ format: 'jwk' });
  const numbers = [n, e].map((text) => number(Buffer.from(text, 'base64url')));
  const body = packet(6, Buffer.concat([Buffer.from([4, 0, 0, 0, 0, 1]), ...numbers]));
  const armour = (edge: string): string => `-----${edge} PGP PUBLIC KEY BLOCK-----`;
  const signAs = (type: number, document: Buffer | string): Buffer => {
    // Signature header: version 4, binary (0) or text (1), RSA, SHA-256, no subpackets.
    const head = Buffer.from([4, type, 1, 8, 0, 0]);
    const trailer = Buffer.from([4, 0xff, 0, 0, 0, head.length]);
    const signed = sign('sha256', Buffer.concat([Buffer.from(document), head, trailer]), pair.privateKey);
    const first = signed.findIndex((byte) => byte !== 0);
    return packet(2, Buffer.concat([head, Buffer.alloc(4), number(signed.subarray(first))]));
  };
  return {
    key: `${armour('BEGIN')}\n\n${body.toString('base64')}\n${armour('END')}\n`,
    sign: (document) => signAs(0, document),
    clearSign: (text) =>
      [
        '-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n',
        text,
        '-----BEGIN PGP SIGNATURE-----\n',
        signAs(1, text.replaceAll('\n', '\r\n')).toString('base64'),
        '-----END PGP SIGNATURE-----\n',
      ].join('\n'),
  };
}

/** A folder of files on loopback, which a test may change while it is served. */
export interface ServedFolder extends AsyncDisposable {
  readonly url: string;
  /** The served files by name. A number is returned as an HTTP status instead. */
  readonly files: Map<string, Buffer | string | number>;
  /** The requested paths. */
  readonly asked: string[];
}

export async function serveFolder(files: Readonly<Record<string, Buffer | string>>): Promise<ServedFolder> {
  const served = new Map<string, Buffer | string | number>(Object.entries(files));
  const asked: string[] = [];
  const server = createServer((request, response) => {
    const name = (request.url ?? '/').slice(1);
    asked.push(name);
    const file = served.get(name) ?? 404;
    if (typeof file === 'number') response.writeHead(file).end();
    else response.end(file);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`,
    files: served,
    asked,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}
