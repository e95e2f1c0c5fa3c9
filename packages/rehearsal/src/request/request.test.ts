import { expect, test, vi } from 'vitest';
import { formatCommand, readRequest } from './request.js';

function requested(
  flags: Readonly<Record<string, unknown>>,
  region: string | null = null,
): Parameters<typeof formatCommand>[0] {
  const read = readRequest(flags, { seed: 42, region });
  if (read.kind === 'request') return read.request;
  throw new Error(read.because.join(' '));
}

test('without flags, the request is Consul’s default scenario with a random seed', () => {
  expect(requested({})).toMatchObject({
    service: 'consul',
    scenario: 'upgrade',
    nodes: 3,
    strategy: 'swap',
    latency: 'fast',
    seed: 42,
    cloud: 'local',
  });
});

test('speed budgets are strict only if requested, and the repeat command requests no others', () => {
  expect(requested({})).toMatchObject({ speedDecides: false });
  expect(requested({})).not.toHaveProperty('maxOutage');
  expect(formatCommand(requested({}))).not.toMatch(/max-outage|speed-decides/);
  expect(requested({ maxOutage: '5' })).toMatchObject({ maxOutage: 5, speedDecides: false });
  expect(formatCommand(requested({ maxOutage: '5', speedDecides: true }))).toMatch(
    / --max-outage 5 --speed-decides$/,
  );
});

test('a scenario has its own node count and strategy, which flags override', () => {
  expect(requested({ scenario: 'five-nodes' }).nodes).toBe(5);
  expect(requested({ scenario: 'upgrade-replace' }).strategy).toBe('replace');
  expect(requested({ scenario: 'upgrade-replace', nodes: '5' }).nodes).toBe(5);
});

test.each([
  [{ scenario: 'five-nodes', seed: '7', maxOutage: '2.5' }, null],
  [{ cloud: 'aws', region: 'eu-central-1' }, null],
  [{ cloud: 'aws' }, 'eu-north-1'],
  [{ cloud: 'aws', region: 'us-east-1' }, 'eu-north-1'],
  [{ region: 'eu-west-3' }, null],
])('the repeat command for %j with AWS_REGION %j gives the same request', (flags, region) => {
  const request = requested(flags, region);
  const words = formatCommand(request).split(' -- ')[1]?.split(' --') ?? [];
  const commandLine = words.map((word) => word.replace(/^--/, '').split(' '));
  const again = Object.fromEntries(
    commandLine.map(([name = '', value]) => [
      name.replace(/-(.)/g, (_, one: string) => one.toUpperCase()),
      value,
    ]),
  );
  // The repeat command must give the same request in a shell with another AWS_REGION.
  expect(requested(again, 'ap-south-1')).toEqual(request);
});

test('AWS_REGION applies on AWS, and --region overrides it', () => {
  expect(requested({ cloud: 'aws' }, 'eu-north-1').region).toBe('eu-north-1');
  expect(requested({ cloud: 'aws', region: 'eu-west-3' }, 'eu-north-1').region).toBe('eu-west-3');
  expect(requested({}, 'eu-north-1').region).toBe('us-east-1');
});

test('a command that a refusal suggests works in an installed package', () => {
  vi.stubEnv('MOULT_COMMAND', 'npx moult');
  const read = readRequest({ cleanUp: true }, { seed: 1, region: null });
  vi.unstubAllEnvs();
  expect(read).toMatchObject({ because: [expect.stringContaining('; npx moult local-cloud down --all ')] });
});

test.each([
  [{ scenario: 'earthquake' }, /^--scenario must be one of upgrade, /],
  [{ nodes: '4' }, /^--nodes must be 3 or 5$/],
  [{ seed: 'seven' }, /^--seed must be a whole number$/],
  [{ maxOutage: '0' }, /^--max-outage must be above 0$/],
  [{ service: 'zookeeper' }, /^--service must be one of consul/],
  [{ scenario: 'stuck-detach', cloud: 'aws' }, /requires --cloud local/],
])('%j is refused in one sentence that names the flag', (flags, sentence) => {
  const read = readRequest(flags, { seed: 1, region: null });
  if (read.kind !== 'refused') throw new Error('it was taken');
  expect(read.because).toHaveLength(1);
  expect(read.because[0]).toMatch(sentence);
});

test('a subnet for image builds is accepted only on AWS, and is in the repeat command', () => {
  const subnet = 'subnet-01234567';
  expect(formatCommand(requested({ cloud: 'aws', subnet }))).toContain(`--subnet ${subnet}`);
  expect(() => requested({ subnet })).toThrow('--subnet is for --cloud aws');
  expect(() => requested({ cloud: 'aws', subnet: 'vpc-1' })).toThrow('--subnet must be a subnet id');
});
