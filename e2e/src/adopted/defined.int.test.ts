import { dirname } from 'node:path';
import type { PolicyDocument } from '@moult/aws/internal';
import { PermissionAudit, phrases } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { OwnersCluster } from './owners-cluster.js';

test('an adopted cluster accepts the commands of a defined one, and check-image replaces its rehearsal', async () => {
  await using owner = await OwnersCluster.make('etcd', (line) => process.stdout.write(`${line}\n`));
  if (owner.place.local === null) throw new Error('the test needs a local cloud');
  using audit = new PermissionAudit(owner.place.local);
  // The policy lists the adopted instances, so an administrator runs the commands up to the adoption.
  const policies: PolicyDocument[] = [];
  const moult = async (line: string, expected = 0): Promise<string> => {
    const key = policies.length === 0 ? {} : audit.issueKey(line, policies);
    const { code, said, data } = await owner.moult(line.split(' '), undefined, key);
    expect(code, said).toBe(expected);
    return said + data;
  };
  const definition = {
    name: 'legacy',
    service: { name: 'etcd', version: '3.5.30' },
    image: { id: owner.images.v2 },
    environments: { prod: { adopted: 'kv', requireRehearsal: true } },
  };
  const text = `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(definition)});\n`;
  owner.workingFolder = dirname(await owner.keep('moult.config.ts', text));
  expect(await moult('apply prod --yes', 1)).toContain('reason: not-adopted');

  await owner.onNodes('until etcdctl endpoint health; do sleep 1; done');
  await moult('adopt kv --tag Role=etcd --reached-at private --terraform ignores-ami --yes');
  policies.push(JSON.parse((await owner.moult(['policy', 'prod'])).data) as PolicyDocument);
  expect(await moult('policy prod --images')).toContain('ec2:DescribeImages');
  expect(await moult('destroy prod --yes', 4)).toContain('reason: not-supported');
  expect(await moult('plan prod --out plan.json', 2)).toContain(phrases.irreversible);
  expect(await moult('apply prod plan.json', 4)).toContain('reason: not-rehearsed');
  expect(await moult(`cluster upgrade kv --image ${owner.images.v2}`, 4)).toContain('reason: not-rehearsed');

  await moult('rehearse prod');
  await moult('apply prod plan.json');
  expect(await moult('status prod')).toContain('3.5.30');
  await moult('plan prod');
}, 1_200_000);
