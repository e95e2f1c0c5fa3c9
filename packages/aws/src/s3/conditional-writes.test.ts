import { expect, test } from 'vitest';
import { entryOf } from '../testing/journal-rules.js';
import { heldIn } from '../testing/lease-rules.js';
import { MemoryS3 } from '../testing/memory-s3.js';
import { S3Journal } from './journal.js';
import { S3Lease } from './lease.js';

const place = { bucket: 'state', prefix: 'moult/test/consul/' };

test('if two runners append the same journal entry number, the first entry stays', async () => {
  const store = new MemoryS3();
  const journal = (): S3Journal => new S3Journal(store.client(), place);
  expect(await journal().append(entryOf(0, 'a'))).toBe('appended');
  expect(await journal().append(entryOf(0, 'b'))).toBe('taken');
  expect(await journal().read(0)).toEqual([entryOf(0, 'a')]);
});

test('a former holder can neither renew nor release the lease', async () => {
  const store = new MemoryS3();
  const lease = new S3Lease(store.client(), { ...place, name: 'lease.json' }, () => store.now);
  const former = heldIn(await lease.acquire('a', 60_000));
  store.now += 70_000;
  const current = heldIn(await lease.acquire('b', 60_000));
  expect(await lease.renew(former, 60_000)).toMatchObject({ kind: 'taken', by: 'b' });
  await lease.release(former);
  expect(await lease.check(current)).toMatchObject({ kind: 'held' });
});
