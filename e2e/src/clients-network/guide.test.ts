// @module-tag programs
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { agentConfiguration, guideBlocks } from './guide.js';

test.each([
  ['etcd', 'guides/connect-applications'],
  ['consul', 'reference/consul'],
])('the guide’s Terraform matches that of the test application for %s', async (service, page) => {
  const shown = (await guideBlocks('hcl', page)).find((text) =>
    text.includes(`aws_ssm_parameter" "${service}"`),
  );
  const wanted = (shown ?? '').split('\n').filter((line) => line.trim() !== '' && !line.includes('# …'));
  const applied = readFileSync(join(import.meta.dirname, `application/${service}.tf`), 'utf8').split('\n');
  expect(wanted.length).toBeGreaterThan(8);
  expect(wanted.filter((line) => !applied.includes(line))).toEqual([]);
});

test('the lines in the guide write a configuration that Consul reads', async () => {
  const parameters = { 'consul/gossip-key': 'a+/b=', 'consul-outputs/addresses': '10.0.0.16,10.0.1.16' };
  expect(JSON.parse(await agentConfiguration(parameters))).toEqual({
    datacenter: 'prod',
    node_name: 'orders-1',
    encrypt: 'a+/b=',
    retry_join: ['10.0.0.16', '10.0.1.16'],
  });
});

// On AWS, Moult refuses a cluster in private subnets unless it names the source of SSH connections, because the instances would be
// unreachable.
test('the example with private subnets also names the source of SSH connections', async () => {
  const examples = await guideBlocks('ts', 'guides/existing-network');
  expect(examples.filter((text) => text.includes('subnets:'))).toEqual([
    expect.stringContaining('operatorCidr:'),
  ]);
});
