import { expect, test } from 'vitest';
import { olderBaseImageId } from '../base-image.js';
import type { Instance } from '../model/instance.js';
import { paperCloud } from '../testing/paper-cloud.js';

test('an instance is pending with a reason while its base image is built, and then runs without one', async () => {
  const { context, host, call } = await paperCloud({ staleReads: 'off' });
  let finish = (): void => undefined;
  const made = new Promise<{ description: string }>((resolve) => {
    finish = () => resolve({ description: 'made' });
  });
  host.images.provideBase = (_id, _suite, watch) => {
    watch?.tell?.('building the Debian 11 base image: extracting archives');
    return made;
  };
  await call('RunInstances', `ImageId=${olderBaseImageId}&InstanceType=t3.medium&MinCount=1&MaxCount=1`);
  const seen = (): Instance | undefined => context.store.instances.all()[0];
  await expect.poll(seen).toMatchObject({
    state: 'pending',
    stateReason: { code: 'pending', message: 'building the Debian 11 base image: extracting archives' },
  });
  finish();
  await expect.poll(() => seen()?.state).toBe('running');
  expect(seen()?.stateReason).toBeUndefined();
});

test('an instance terminated while its base image is built terminates immediately', async () => {
  const { context, host, call } = await paperCloud({ staleReads: 'off' });
  host.images.provideBase = () => new Promise(() => undefined);
  await call('RunInstances', `ImageId=${olderBaseImageId}&InstanceType=t3.medium&MinCount=1&MaxCount=1`);
  const id = context.store.instances.all()[0]?.id ?? '';
  await call('TerminateInstances', `InstanceId.1=${id}`);
  await expect.poll(() => context.store.instances.get(id)?.state).toBe('terminated');
  expect(context.work.failures).toEqual([]);
});
