import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { defineImage, download, injectTrust } from './test-support/build-image.js';
import { createSigner } from './test-support/signer.js';
import { serveSites } from './test-support/sites.js';

const archive = Buffer.from('the release');

describe.each([
  {
    name: 'kafka',
    version: '4.4.0',
    path: '4.4.0/kafka_2.13-4.4.0.tgz',
    replaces: '1817905E3B2708B11A24B88E9AFA6F66CC8C3534',
  },
  {
    name: 'zookeeper',
    version: '3.9.7',
    path: 'zookeeper-3.9.7/apache-zookeeper-3.9.7-bin.tar.gz',
    replaces: '3F7A1D16FA4217B1DC75E1C9FFE35B7F15DFA1BA',
  },
])('$name', ({ name, version, path, replaces }) => {
  /** Serves this file with its own checksum, beside a signature of the real archive. Returns the image, and the trust in the test's key. */
  async function publish(served: Buffer) {
    const signer = await createSigner({ subkey: 'encrypt' });
    const url = `https://archive.apache.org/dist/${name}/${path}`;
    await serveSites({
      [url]: served,
      [`${url}.sha512`]: `${createHash('sha512').update(served).digest('hex')}\n`,
      [`${url}.asc`]: await signer.gpg(['--armor', '--detach-sign', '--digest-algo=SHA512'], archive),
      [`https://downloads.apache.org/${name}/KEYS`]: signer.key,
    });
    return { image: await defineImage({ name, version }), trust: { signing: { signer, replaces } } };
  }

  test('a release that a listed key signed is accepted, and one that another key signed is refused', async () => {
    const { image, trust } = await publish(archive);
    expect((await download(injectTrust(image, trust))).sources[0]?.content).toEqual(archive);
    await expect(download(image)).rejects.toThrow('no RSA key with the fingerprint');
  });

  test('an altered file is refused, although its published checksum matches', async () => {
    const { image, trust } = await publish(Buffer.from('altered'));
    await expect(download(injectTrust(image, trust))).rejects.toThrow('is not a valid signature');
  });
});
