import { tmpdir } from 'node:os';
import {
  assignAddress,
  attachVolume,
  createVolume,
  launchNode,
  type TestNode,
} from '@moult/guest-files/internal/node';
import { bake, putSecret, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { type BuildResult, checkDefinition, type ServiceImageRequest } from '@moult/image-builder/internal';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { images } from '../cluster/index.js';
import { issueCertificate } from './testing/certificate.js';

let testbed: Testbed;

beforeAll(async () => {
  testbed = await startTestbed({ images: 'kept' });
});
afterAll(() => testbed[Symbol.asyncDispose]());

async function bakeImage(version: string, settings: ServiceImageRequest['settings']): Promise<BuildResult> {
  const definition = images.image({ version, settings, architecture: 'x86_64' });
  const loaded = await checkDefinition(definition, { file: 'recipe', folder: tmpdir() });
  return bake(testbed, loaded, { sourceKind: 'conda' });
}

test('7.0 passes the image tests', async () => {
  expect(await bakeImage('7.0.34', {})).toMatchObject({ status: 'tested' });
});

describe('the first node of a new cluster', () => {
  const data = '/var/lib/moult/data/mongodb';
  let node: TestNode;
  let address: string;
  const accepting = (): Promise<string> =>
    node.root(
      `curl -s --retry 40 --retry-delay 1 --retry-all-errors --cacert /run/mongodb/secrets/ca https://${address}:27017`,
    );

  beforeAll(async () => {
    const { imageId } = await bakeImage('8.0.23', { 'operationProfiling.slowOpThresholdMs': 234 });
    address = `${testbed.prefix}.1.21`;
    const { ca, pair } = issueCertificate(`DNS:db-1,DNS:localhost,IP:127.0.0.1,IP:${address}`);
    for (const [name, value] of Object.entries({ ca, 'server-db-1': pair, keyfile: 'dGVzdGtleQ' }))
      await putSecret(testbed, `/moult/test/db/${name}`, value);
    const volume = await createVolume(testbed);
    node = await launchNode(testbed, imageId, {
      'moult:environment': 'test',
      'moult:cluster': 'db',
      'moult:node': 'db-1',
      'moult:volume': volume,
      'moult:initialise': volume,
      'moult:service-address': address,
    });
    await node.root('systemctl set-environment GLIBC_TUNABLES=inherited');
    await assignAddress(testbed, address, node.instanceId);
    await attachVolume(testbed, volume, node.instanceId);
    await accepting();
  });
  afterAll(() => node[Symbol.asyncDispose]());

  test('passes the boot test, and runs with the settings', async () => {
    expect(await node.root('/usr/lib/moult/boot-test')).toContain('ok the certificate is valid');
    expect(await node.root('journalctl -u mongodb -o cat')).toContain('"slowOpThresholdMs":234');
  });

  test('answers a command only over TLS', async () => {
    // MongoDB's `hello` command as a wire protocol message in base64: an OP_MSG with { hello: 1, $db: 'admin' }.
    const hello = 'NAAAAAEAAAAAAAAA3QcAAAAAAAAAHwAAABBoZWxsbwABAAAAAiRkYgAGAAAAYWRtaW4AAA==';
    const send = (client: string): Promise<string> =>
      node.root(`echo ${hello} | base64 -d | timeout 5 ${client} | tr -cd '[:alpha:]'`);
    expect(await send(`openssl s_client -quiet -connect ${address}:27017`)).toContain('isWritablePrimary');
    expect(await send(`bash -c 'exec 3<>/dev/tcp/${address}/27017; cat >&3; cat <&3'`)).toBe('');
  });

  test('keeps its secrets on tmpfs', async () => {
    expect(await node.root('stat -f -c %T /run/mongodb/secrets')).toBe('tmpfs');
    expect(await node.root('cd /run/mongodb/secrets && stat -c %a:%U:%G . keyfile server-db-1')).toBe(
      '750:root:mongodb\n400:mongodb:mongodb\n640:root:mongodb',
    );
  });

  test('gets the glibc tunables for its kernel, and leaves the host’s kernel settings alone', async () => {
    const pid = await node.root('systemctl show -p MainPID --value mongodb');
    const environment = `setpriv --reuid=mongodb --regid=mongodb --clear-groups cat /proc/${pid}/environ`;
    expect(await node.root(environment)).toContain((await node.root('cat /run/mongodb/environment')).trim());
    expect(await node.root(environment)).not.toContain('inherited');
    expect(await node.root('journalctl -t tune-kernel')).toContain('skipped');
  });

  // The instance still has the tag that allows bootstrapping a new cluster. So only the marker that the first start left can make it refuse
  // an empty data directory.
  test('refuses an empty data directory, and starts again with its data', async () => {
    await node.root(`systemctl stop mongodb && mv ${data} ${data}.aside && install -d -o mongodb ${data}`);
    await expect(node.root('systemctl start mongodb')).rejects.toThrow();
    // Put the data back. `rmdir` also checks that mongod wrote nothing into the empty directory.
    await node.root(`systemctl stop mongodb && rmdir ${data} && mv ${data}.aside ${data}`);
    await node.root('systemctl start mongodb');
    await accepting();
  });
});

test('an unknown option fails the image tests', async () => {
  await expect(bakeImage('8.0.23', { 'net.noSuchOption': 1 })).rejects.toThrow('net.noSuchOption');
});
