// @module-tag programs
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { recordedSession } from '../../testing/recorded-session.js';
import { account, testSession } from '../../testing/test-session.js';
import { applyStack, planStack } from './apply-stack.js';
import { admitStep } from '../../testing/run-commands.js';

// Safety rule: with wrong values, Terraform would plan to shrink a volume, or instances would have no root volume to boot from.
test("Terraform gets the actual volume sizes and the image's root device name", async () => {
  const DescribeVolumesCommand = {
    Volumes: [
      { VolumeId: 'vol-0a', Size: 8 },
      { VolumeId: 'vol-0b', Size: 20 },
      { VolumeId: 'vol-0c', Size: 8 },
    ],
  };
  const { session, specs } = testSession(account({ DescribeVolumesCommand }));
  await expect(planStack(admitStep(session))).rejects.toThrow('Terraform is not started here');
  expect(specs).toMatchObject([{ volumeSizes: { 'consul-2': 20 }, rootDevice: '/dev/sda1' }]);
});

test('a role gets a permissions boundary only if one is configured', async () => {
  const { session, specs } = testSession(account({}));
  const permissionsBoundary = 'arn:aws:iam::123456789012:policy/boundary';
  const bounded = { ...session, config: { ...session.config, permissionsBoundary } };
  for (const one of [bounded, session])
    await expect(planStack(admitStep(one))).rejects.toThrow('Terraform is not started here');
  expect(specs.map((spec) => spec.permissionsBoundary)).toEqual([permissionsBoundary, undefined]);
});

test.each([
  [true, ['apply']],
  [false, ['plan', 'show', 'apply']],
])(
  'Terraform plans again before it applies, unless the command has shown its plan (%s)',
  async (hasShownPlan, expected) => {
    const changes = [{ type: 'aws_launch_template', action: 'update' }] as const;
    const { session, folder, commands } = fakeTerraform(recordedSession().session, { changes });
    writeFileSync(join(folder, 'tfplan'), 'saved');
    await planStack(admitStep(session));
    const before = commands().length;
    await applyStack(admitStep(session), { hasShownPlan });
    expect(
      commands()
        .slice(before)
        .filter((command) => command !== 'init'),
    ).toEqual(expected);
  },
);

/** A cluster whose definition has a new name for its certificates. */
function openRenamed(issueForNames: () => Promise<ReadonlyMap<string, string>>) {
  const { session, writes } = recordedSession();
  const { release } = session;
  const provisioning = { ...release.service.provisioning, certificates: { issueForNames } };
  const service = { ...release.service, provisioning } as never;
  const renamed = { ...session, release: { ...release, service, stack: { certificateNames: ['proxy'] } } };
  const changes = [{ type: 'aws_launch_template', action: 'update' }] as const;
  return { ...fakeTerraform(renamed, { changes }), writes };
}

test('certificates with new names are stored before Terraform creates their launch template', async () => {
  const { session, writes } = openRenamed(() => Promise.resolve(new Map([['server-consul-1', 'renamed']])));
  const stored: unknown[] = [];
  await applyStack(admitStep({ ...session, onApplied: () => void stored.push(...writes) }));
  expect(stored).toMatchObject([{ name: 'PutParameter', input: { Value: 'renamed' } }]);
});

test('a missing CA key is refused before the definition is recorded', async () => {
  const { session, commands } = openRenamed(() => Promise.reject(new Error('no key')));
  const beforeApply = () => Promise.reject(new Error('recorded'));
  await expect(applyStack(admitStep(session), { beforeApply })).rejects.toThrow('no key');
  expect(commands()).not.toContain('apply');
});
