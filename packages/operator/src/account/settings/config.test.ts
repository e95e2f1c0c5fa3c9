import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ConfigUnreadable, loadConfigFile } from './load.js';
import { type Layers, mergeConfig } from './merge.js';

const complete = {
  environment: 'prod',
  region: 'eu-central-1',
  keyPair: 'operator',
  stateBucket: 'moult-state',
};
const layers = (changes: Partial<Layers>): Layers => ({
  flags: {},
  environment: {},
  file: { name: 'moult.config.ts', values: complete },
  ...changes,
});
const problems = (changes: Partial<Layers>): readonly string[] => {
  const merged = mergeConfig(layers(changes));
  return merged.kind === 'wrong' ? merged.problems : [];
};

describe('configuration', () => {
  test('requires only the settings without a default, and adds no others', () => {
    expect(mergeConfig(layers({}))).toEqual({
      kind: 'config',
      config: {
        ...complete,
        cloud: 'aws',
      },
    });
  });

  test('a flag wins over a variable, a variable over the file', () => {
    const file = {
      name: 'moult.config.ts',
      values: { ...complete, strategy: 'swap', nodes: 3, instanceType: 'm7i.large' },
    };
    const environment = { MOULT_STRATEGY: 'replace', MOULT_NODES: '5' };
    const merged = mergeConfig({ file, environment, flags: { strategy: 'swap' } });
    expect(merged).toMatchObject({ config: { strategy: 'swap', nodes: 5, instanceType: 'm7i.large' } });
  });

  test('an empty variable counts as unset', () => {
    expect(mergeConfig(layers({ environment: { AWS_REGION: '' } }))).toMatchObject({
      config: { region: 'eu-central-1' },
    });
  });

  test.each<[string, Partial<Layers>, string]>([
    ['a wrong flag', { flags: { nodes: '4' } }, '--nodes: must be 3 or 5'],
    ['a wrong variable', { environment: { ENV: 'Prod!' } }, 'ENV: must be 1 to 24 lower-case letters'],
    [
      'a wrong value in the file',
      { file: { name: 'moult.config.ts', values: { ...complete, cloud: 'gcp' } } },
      '"cloud" in moult.config.ts: must be aws or local',
    ],
    [
      'an unknown key in the file',
      { file: { name: 'moult.config.ts', values: { ...complete, nodez: 3 } } },
      '"nodez" in moult.config.ts is not a setting',
    ],
    [
      'a setting of the engine that does not exist',
      { environment: { MOULT_SETTINGS: '{"bakeM": 1}' } },
      'MOULT_SETTINGS: Unrecognized key: "bakeM"',
    ],
    [
      'a setting of the engine that is no number',
      { flags: { settings: '{"deadlinesMs": {"prove": "long"}}' } },
      '--settings: deadlinesMs.prove: Invalid input',
    ],
    [
      'settings that contradict each other',
      { flags: { settings: '{"leaseMs": 10, "callMs": 9}' } },
      '--settings: leaseMs must be at least twice callMs',
    ],
    ['two zones', { flags: { zones: 'a,b' } }, '--zones: must be three zones'],
  ])('%s is reported with its source', (_, changes, says) => {
    expect(problems(changes)).toEqual([expect.stringContaining(says)]);
  });

  test('all missing settings are reported at once, with flag, variable and key', () => {
    expect(problems({ file: { name: 'moult.config.ts', values: {} } })).toEqual([
      'environment is not set: give --environment, ENV, or "environment" in moult.config.ts.',
      'region is not set: give --region, AWS_REGION, or "region" in moult.config.ts.',
      'keyPair is not set: give --key-pair, MOULT_KEY_PAIR, or "keyPair" in moult.config.ts.',
    ]);
  });
});

describe('the configuration file', () => {
  const inFolder = async (text: string | undefined): Promise<Layers['file']> => {
    const folder = await mkdtemp(join(tmpdir(), 'moult-config-'));
    try {
      if (text !== undefined) await writeFile(join(folder, 'moult.config.ts'), text);
      return await loadConfigFile(folder);
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  };

  test('is TypeScript, and may be absent', async () => {
    const text = "const region: string = 'eu-west-1';\nexport default { region };\n";
    expect((await inFolder(text)).values).toEqual({ region: 'eu-west-1' });
    expect((await inFolder(undefined)).values).toEqual({});
  });

  test('is reported if it exists but cannot be read', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'moult-config-'));
    await symlink('moult.config.ts', join(folder, 'moult.config.ts'));
    await expect(loadConfigFile(folder)).rejects.toThrow(
      /moult\.config\.ts cannot be read: .*symbolic links/,
    );
    await rm(folder, { recursive: true });
  });

  test('is refused by name if it throws or exports nothing', async () => {
    await expect(inFolder("throw new Error('no vault');")).rejects.toThrow(
      /moult\.config\.ts cannot be read: no vault/,
    );
    await expect(inFolder('export default 3;')).rejects.toThrow(ConfigUnreadable);
  });
});

test('a carriage return from an env file with Windows line endings is removed', () => {
  const environment = { MOULT_KEY_PAIR: 'operator\r', AWS_REGION: 'eu-west-1\r' };
  expect(mergeConfig(layers({ environment }))).toMatchObject({
    config: { keyPair: 'operator', region: 'eu-west-1' },
  });
});

test.each(['eusc-de-east-1', 'us-gov-west-1', 'cn-north-1', 'ap-southeast-1'])('%s is a region', (region) => {
  expect(problems({ flags: { region } })).toEqual([]);
});

test('a CIDR with host bits set is refused, and its source is named', () => {
  const says = /^MOULT_OPERATOR_CIDR: must be the first address of a block .* 203.0.113.7\/32/;
  expect(problems({ environment: { MOULT_OPERATOR_CIDR: '203.0.113.7/24' } })).toEqual([
    expect.stringMatching(says),
  ]);
  expect(problems({ environment: { MOULT_OPERATOR_CIDR: '203.0.113.0/24' } })).toEqual([]);
});

test.each([
  '2027-01-31T12:00:00Z',
  '2027-01-31T12:00:00+00:00',
  '2027-01-31T13:00+01:00',
  '2027-01-31 07:00:00-05:00',
  '2027-01-31T17:30:00+0530',
])('the expiry time %s is read in UTC', (expires) => {
  expect(mergeConfig(layers({ flags: { expires } }))).toMatchObject({
    config: { expires: '2027-01-31T12:00:00Z' },
  });
});

test.each([
  ['nodes', null, /"nodes" in moult.config.ts is null/],
  ['dataVolumeGiB', null, /is null/],
  ['dataVolumeGiB', true, /must be a number/],
  ['dataVolumeGiB', '20GiB', /must be a number/],
  ['nodes', 'three', /must be a number/],
  ['nodes', 7, /must be 3 or 5\.$/],
  ['nodes', 4, /an even number/],
  ['expires', '2027-01-31T12:00:00', /with a zone/],
])('%s: %s is refused with its real cause', (key, value, cause) => {
  const file = { name: 'moult.config.ts', values: { ...complete, [key]: value } };
  expect(problems({ file })).toEqual([expect.stringMatching(cause)]);
});

test.each([
  ['a carriage return', (value: string) => `${value}\r`],
  ['quotes', (value: string) => `"${value}"`],
  ['a byte-order mark and spaces', (value: string) => `\ufeff${value}  `],
])('a variable or flag with %s has the same result as a clean one', (_, save) => {
  const merged = mergeConfig(
    layers({ environment: { MOULT_NODES: save('5') }, flags: { zones: save('a,b,c') } }),
  );
  expect(merged).toMatchObject({ kind: 'config', config: { nodes: 5, zones: ['a', 'b', 'c'] } });
});

test('a configuration file in UTF-16 is read', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-config-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(
    join(folder, 'moult.config.ts'),
    "\ufeffexport default { keyPair: 'büro' };\r\n",
    'utf16le',
  );
  expect((await loadConfigFile(folder)).values).toEqual({ keyPair: 'büro' });
});
