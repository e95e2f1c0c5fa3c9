import { expect, test } from 'vitest';
import { manualClock } from '../testing/manual-clock.js';
import { paperCloud } from '../testing/paper-cloud.js';
import { Faults } from './faults.js';
import { NotVisibleYet } from './not-visible-yet.js';

function unseen() {
  const clock = manualClock();
  const faults = new Faults({ seed: 1, clock, signal: new AbortController().signal });
  const notVisibleYet = new NotVisibleYet(faults, clock);
  const codeFor = (parameters: Record<string, string>) => {
    try {
      notVisibleYet.requireVisible(parameters);
      return 'known';
    } catch (cause) {
      return (cause as { code: string }).code;
    }
  };
  return { clock, faults, notVisibleYet, codeFor };
}

test.each([
  [
    'CreateSubnet',
    '<subnetId>subnet-1</subnetId><vpcId>vpc-1</vpcId>',
    'subnet-1',
    'InvalidSubnetID.NotFound',
  ],
  [
    'CreateLaunchTemplate',
    '<launchTemplateId>lt-1</launchTemplateId>',
    'lt-1',
    'InvalidLaunchTemplateId.NotFound',
  ],
  ['CreateSecurityGroup', '<groupId>sg-1</groupId>', 'sg-1', 'InvalidGroup.NotFound'],
  ['CreateVolume', '<volumeId>vol-1</volumeId>', 'vol-1', 'InvalidVolume.NotFound'],
  ['CreateImage', '<imageId>ami-1</imageId>', 'ami-1', 'InvalidAMIID.NotFound'],
  ['RunInstances', '<instanceId>i-1</instanceId>', 'i-1', 'InvalidInstanceID.NotFound'],
])(
  'a resource created by %s is briefly not found, with its own error code',
  async (action, answer, id, code) => {
    const { clock, faults, notVisibleYet, codeFor } = unseen();
    notVisibleYet.note(action, answer);
    expect(codeFor({ 'Any.1': id })).toBe('known');
    faults.add({ kind: 'not-visible-yet', seconds: 5 });
    notVisibleYet.note(action, answer);
    expect(codeFor({ 'Any.1': id })).toBe(code);
    expect(codeFor({ 'Any.1': 'vpc-1', 'Filter.1.Value.1': id })).toBe('known');
    await clock.advance(5000);
    expect(codeFor({ 'Any.1': id })).toBe('known');
  },
);

test('a resource identified by name is not found only in parameters that take such a name', () => {
  const { faults, notVisibleYet, codeFor } = unseen();
  faults.add({ kind: 'not-visible-yet', resource: 'key-pair', seconds: 5 });
  notVisibleYet.note('ImportKeyPair', '<keyName>operator</keyName>');
  expect(codeFor({ KeyName: 'operator' })).toBe('InvalidKeyPair.NotFound');
  expect(codeFor({ 'Tag.1.Value': 'operator' })).toBe('known');
  notVisibleYet.note('CreateVolume', '<volumeId>vol-1</volumeId>');
  expect(codeFor({ VolumeId: 'vol-1' })).toBe('known');
});

test('a launch does not find a new resource that its template names', async () => {
  const data = { launchTemplateData: { networkInterfaceSet: { item: [{ subnetId: 'subnet-00000001' }] } } };
  const DescribeLaunchTemplateVersions = () => ({ launchTemplateVersionSet: { item: [data] } });
  const { context, launch } = await paperCloud({}, { DescribeLaunchTemplateVersions });
  context.faults.add({ kind: 'not-visible-yet', seconds: 5 });
  context.notVisibleYet.note('CreateSubnet', '<subnetId>subnet-00000001</subnetId>');
  await expect(launch('LaunchTemplate.LaunchTemplateName=node')).rejects.toMatchObject({
    code: 'InvalidSubnetID.NotFound',
  });
});
