import { expect, test } from 'vitest';
import { factsBySource } from './imds-view.js';
import { baseImageId } from './base-image.js';
import { paperCloud } from './testing/paper-cloud.js';

test.each([
  ['t3.small', 'new'],
  ['t2.small', 'old'],
])('a running %s sees the %s tag; after a stop and start both see the new one', async (type, told) => {
  const { call, clock, context } = await paperCloud();
  const tag =
    'TagSpecification.1.ResourceType=instance&TagSpecification.1.Tag.1.Key=is&TagSpecification.1.Tag.1.Value=old';
  await call('RunInstances', `ImageId=${baseImageId}&InstanceType=${type}&MinCount=1&MaxCount=1&${tag}`);
  await clock.advance(0);
  const [instance] = context.store.instances.all();
  const id = instance?.id ?? '';
  const tags = () =>
    factsBySource(() => context)(instance?.placement.vpcId ?? '', instance?.network.assigned[0] ?? '')?.tags;
  await call('CreateTags', `ResourceId.1=${id}&Tag.1.Key=is&Tag.1.Value=new`);
  expect(tags()).toEqual({ is: told });
  await call('StopInstances', `InstanceId.1=${id}`);
  await clock.advance(0);
  await call('StartInstances', `InstanceId.1=${id}`);
  await clock.advance(0);
  expect(tags()).toEqual({ is: 'new' });
});

test('with late metadata, each change of tags and addresses appears that much later, in order', async () => {
  const { call, clock, context } = await paperCloud();
  context.faults.add({ kind: 'tag-lag', in: 'metadata', seconds: 60 });
  await call('RunInstances', `ImageId=${baseImageId}&InstanceType=t3.small&MinCount=1&MaxCount=1`);
  await clock.advance(0);
  const [instance] = context.store.instances.all();
  if (instance === undefined) throw new Error('no instance was launched');
  const { id, placement, network } = instance;
  const readAfter = async (ms: number) => {
    await clock.advance(ms);
    const facts = factsBySource(() => context)(placement.vpcId, network.assigned[0] ?? '');
    return [facts?.tags, facts?.privateIps.length];
  };
  await call('CreateTags', `ResourceId.1=${id}&Tag.1.Key=is&Tag.1.Value=new`);
  expect(await readAfter(10_000)).toEqual([{}, 1]);
  await call('AssignPrivateIpAddresses', `NetworkInterfaceId=${network.id}&SecondaryPrivateIpAddressCount=1`);
  await clock.advance(0);
  expect(await readAfter(49_000)).toEqual([{}, 1]);
  expect(await readAfter(1_000)).toEqual([{ is: 'new' }, 1]);
  expect(await readAfter(10_000)).toEqual([{ is: 'new' }, 2]);
});
