import { expect, test } from 'vitest';
import { baseImageId, olderBaseImageId } from './base-image.js';
import type { MachineSummary } from './machine-list.js';
import { createFixture, type Fixture, inMemory } from './testing/terraform-fixture.js';
import { instanceConfiguration } from './testing/terraform-instance-configuration.js';

const variables = (name: string, image: string) => ['-var', `name=${name}`, '-var', `image=${image}`];

/** Applies the configuration and checks that the next plan is empty. */
async function applied({ cloud, done }: Fixture, name: string, image: string): Promise<MachineSummary> {
  await done('apply', '-auto-approve', '-input=false', ...variables(name, image));
  await done('plan', '-detailed-exitcode', '-input=false', ...variables(name, image));
  const [machine, ...others] = cloud.machines();
  expect(others).toEqual([]);
  if (machine === undefined) throw new Error('there is no machine');
  return machine;
}

test.each([
  ['real machines', undefined],
  ['a host in memory', inMemory],
] as const)(
  'Terraform makes an instance with its volume, changes it in place, replaces it at the same address, and destroys it: %s',
  { timeout: 900_000 },
  async (what, host) => {
    await using fixture = await createFixture(host, instanceConfiguration);
    const { cloud, done } = fixture;
    const began = performance.now();
    await done('init', '-input=false');
    const made = await applied(fixture, 'first', olderBaseImageId);
    expect(made).toMatchObject({ name: 'first', state: 'running', privateIps: ['10.0.0.10'] });
    expect(made.volumes).toHaveLength(1);

    const renamed = await applied(fixture, 'second', olderBaseImageId);
    expect(renamed).toMatchObject({ instanceId: made.instanceId, name: 'second' });

    const replaced = await applied(fixture, 'second', baseImageId);
    expect(replaced.instanceId).not.toBe(made.instanceId);
    expect(replaced).toMatchObject({
      imageId: baseImageId,
      privateIps: ['10.0.0.10'],
      volumes: made.volumes,
    });

    await done('destroy', '-auto-approve', '-input=false', ...variables('second', baseImageId));
    expect(cloud.machines()).toEqual([]);
    expect(cloud.failures()).toEqual([]);
    console.log(`${what}: ${((performance.now() - began) / 1000).toFixed(0)} s`);
  },
);
