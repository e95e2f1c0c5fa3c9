import type { InstanceSelection } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { instanceSurvey } from '../../testing/surveys.js';
import { obstacleReasons } from './finding.js';
import { judgeInstances } from './instances.js';

const meant: InstanceSelection = { by: 'tag', key: 'Role', value: 'etcd' };
const refusals = (of: Parameters<typeof instanceSurvey>[0]): readonly string[] =>
  judgeInstances(meant, [instanceSurvey(of)]).flatMap(({ kind, says }) => (kind === 'refused' ? [says] : []));

test('running instances whose volumes outlive them have no findings', () => {
  expect(judgeInstances(meant, [instanceSurvey(), instanceSurvey({ id: 'i-2' })])).toEqual([]);
});

test('a missing or ambiguous instance is reported by name', () => {
  const found = [instanceSurvey(), instanceSurvey({ id: 'i-2' })];
  const says = (by: InstanceSelection): readonly string[] => judgeInstances(by, found).map((one) => one.says);
  expect(says({ by: 'id', ids: ['i-1', 'i-2', 'i-3'] })).toEqual([
    'there is no instance i-3 in this region, or it is terminated.',
  ]);
  expect(says({ by: 'name', names: ['kv-1', 'kv-9'] })).toEqual([
    'i-1, i-2 have the same name kv-1: select them by ID with --instances.',
    'no instance has the tag Name=kv-9.',
  ]);
  expect(judgeInstances(meant, [])).toMatchObject([{ kind: 'refused' }]);
});

// Safety rules: in each case the node would be lost, or its root volume could not be replaced.
test.each([
  ['a root on the host', { rootIsLocal: true }, /not an EBS volume/],
  ['no root', { root: undefined }, /not an EBS volume/],
  ['an instance that is stopped', { state: 'stopped' }, /is stopped/],
  ['a cluster that Moult created', { tags: [{ Key: 'moult:cluster', Value: 'consul' }] }, /Moult created it/],
] as const)('%s is refused', (_, of, says) => {
  expect(refusals(of)).toEqual([expect.stringMatching(says)]);
});

test('an Auto Scaling group is a warning, also if it has several members', () => {
  const one = instanceSurvey({ tags: [{ Key: 'aws:autoscaling:groupName', Value: 'kv' }] });
  expect(judgeInstances(meant, [one, one])).toMatchObject([{ kind: 'warning' }, { kind: 'warning' }]);
});

test('no image fits instances of two architectures', () => {
  const found = judgeInstances(meant, [instanceSurvey(), instanceSurvey({ architecture: 'arm64' })]);
  expect(found).toMatchObject([
    { kind: 'refused', says: expect.stringContaining('x86_64 and arm64') as string },
  ]);
});

test('DeleteOnTermination and a CloudFormation stack cause warnings with a remedy', () => {
  const found = judgeInstances(meant, [
    instanceSurvey({
      tags: [{ Key: 'aws:cloudformation:stack-name', Value: 'kv-stack' }],
      data: [{ device: '/dev/sdf', volume: 'vol-data', endsWithInstance: 'yes' }],
    }),
  ]);
  expect(found.map(({ kind }) => kind)).toEqual(['warning', 'warning']);
  expect(found[0]?.next).toContain('ImageId');
  expect(found[1]?.next).toBe(
    `aws ec2 modify-instance-attribute --instance-id i-1 --block-device-mappings '[{"DeviceName":"/dev/sdf","Ebs":{"DeleteOnTermination":false}}]' --region eu-central-1`,
  );
});

test.each([
  ['m6i.metal', ['root-not-replaceable']],
  ['m7i.metal-24xl', ['root-not-replaceable']],
  ['m6i.large', []],
])('an instance of type %s is refused for %j', (instanceType, reasons) => {
  const found = judgeInstances({ by: 'id', ids: ['i-1'] }, [instanceSurvey({ instanceType })]);
  expect(obstacleReasons(found)).toEqual(reasons);
});
