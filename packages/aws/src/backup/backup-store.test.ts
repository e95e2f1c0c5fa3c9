import { S3Client } from '@aws-sdk/client-s3';
import { expect, test } from 'vitest';
import { type BackupManifest, BackupStore } from './backup-store.js';

const snapshot = Buffer.alloc(17 * 1024 * 1024, 'customer data ');
const content = { snapshot, saved: new Map([['root-password', 'hunter2']]) };
const id = '20270102-030405';
const manifest: BackupManifest = {
  version: 1,
  id,
  environment: 'prod',
  service: 'kv',
  serviceVersion: '1.2.3',
  release: 'infra-v1',
  imageId: 'ami-1',
  requiresLogin: true,
  at: '2027-01-02T03:04:05Z',
  expires: '2027-02-01T03:04:05Z',
  data: { kind: 'snapshot', bytes: snapshot.byteLength },
};
const keyOf = (name: string): string => `moult/prod/kv/backups/${id}/${name}`;

interface Input {
  readonly Key?: string;
  readonly Body?: Buffer | string;
  readonly Delete?: { readonly Objects: readonly { readonly Key: string }[] };
}

/** A store on binary objects in memory. `damaged` names an object that loses its first byte when it is written. */
function memoryStore(damaged?: string) {
  const [objects, keys] = [new Map<string, Buffer>(), new Map<string, string>()];
  const s3 = new S3Client({ region: 'us-east-1' });
  const answer = (name: string, { Key = '', Body = '', Delete }: Input): object => {
    if (name === 'ListObjectsV2Command')
      return { Contents: [...objects.keys()].map((one) => ({ Key: one })) };
    if (name === 'PutObjectCommand') objects.set(Key, Buffer.from(Body).subarray(Key === damaged ? 1 : 0));
    if (name.startsWith('Delete')) for (const one of Delete?.Objects ?? [{ Key }]) objects.delete(one.Key);
    return name === 'GetObjectCommand' ? stored(objects.get(Key)) : {};
  };
  s3.send = (command: { input: object }) =>
    Promise.resolve().then(() => answer(command.constructor.name, command.input));
  const store = new BackupStore(
    s3,
    { bucket: 'state', prefix: 'moult/prod/kv/' },
    {
      replace: (name, value) => Promise.resolve(void keys.set(name, value)),
      read: () => Promise.resolve(keys),
      delete: ([name = '']) => Promise.resolve(void keys.delete(name)),
    },
  );
  return { store, objects, keys };
}

function stored(bytes: Buffer | undefined): object {
  if (bytes === undefined) throw Object.assign(new Error('missing'), { name: 'NoSuchKey' });
  return { Body: { transformToByteArray: () => Promise.resolve(bytes) } };
}

test('a backup is read back whole, and the bucket reveals neither data nor secrets', async () => {
  const { store, objects, keys } = memoryStore();
  await store.write(manifest, content);
  const read = await store.read(manifest);
  expect([snapshot.equals(read.snapshot), read.saved]).toEqual([true, content.saved]);
  const bucket = Buffer.concat([...objects.values()]);
  for (const text of ['customer data', 'hunter2', ...keys.values()])
    expect(bucket.includes(text)).toBe(false);
  await store.delete(id);
  expect([objects.size, keys.size]).toEqual([0, 0]);
});

test('a stream holds one part at a time, and can be read again', async () => {
  const { store } = memoryStore();
  await store.write(manifest, content);
  const { stream } = await store.readAsStream(manifest);
  for (const reading of [stream?.(), stream?.()]) {
    const parts: Uint8Array[] = [];
    for await (const part of reading ?? []) parts.push(part);
    expect([parts.length, snapshot.equals(Buffer.concat(parts))]).toEqual([3, true]);
  }
});

test('a part in the place of another is rejected', async () => {
  const { store, objects } = memoryStore();
  await store.write(manifest, content);
  objects.set(keyOf('data-1'), objects.get(keyOf('data-0')) ?? Buffer.alloc(0));
  await expect(store.read(manifest)).rejects.toThrow('data-1 is damaged');
  await expect(store.readAsStream(manifest)).rejects.toThrow('data-1 is damaged');
});

test('a backup that was damaged on its way is not listed as complete', async () => {
  const { store } = memoryStore(keyOf('data-2'));
  await expect(store.write(manifest, content)).rejects.toThrow('data-2 is damaged');
  expect(await store.list()).toEqual({ complete: [], incomplete: [id] });
});
