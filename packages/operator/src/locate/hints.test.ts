import { expect, test } from 'vitest';
import { commandHints } from '../messages/command-hints.js';
import { CommandFailed } from '@moult/service';
import { selectHintOptions } from './hints.js';
import { createTestFrontend } from '../testing/test-frontend.js';
import { withCloud } from '../account/command-setup.js';

const because = '--because "…"';

test('a printed command targets the same cluster as the current one', () => {
  const said = selectHintOptions({
    args: [],
    environment: { ENV: 'prod', AWS_REGION: 'eu-west-1' },
    options: {},
  });
  expect(commandHints('infra-v2', 'upgrade', 'nx', said).other('resume', because).text).toBe(
    'ENV=prod npx nx run infra-v2:resume -- --because "…"',
  );
  expect(
    commandHints('infra-v2', 'upgrade', 'bin', { ...said, scope: '@moult/' }).by('infra-v1', 'create').text,
  ).toBe('ENV=prod npx @moult/infra-v1 create');
  expect(commandHints('infra-mine', 'upgrade', 'bin', said).other('status').text).toBe(
    'ENV=prod npx infra-mine status',
  );
});

test('a flag overrides the variable and is repeated as a flag; cluster properties are not repeated', () => {
  const options = { environment: 'test', region: 'eu-west-1', instanceType: 'm7i.large', yes: true };
  const said = selectHintOptions({ args: ['--environment', 'test'], environment: { ENV: 'prod' }, options });
  expect(commandHints('infra-v2', 'plan', 'nx', said).other('status').text).toBe(
    'npx nx run infra-v2:status -- --environment test --region eu-west-1',
  );
});

test('the repeated command is the original one, quoted for the shell', () => {
  const args = ['--settings', '{"bakeMs": 1}', '--because', "it's time"];
  const hints = commandHints(
    'infra-v2',
    'abort',
    'nx',
    selectHintOptions({ args, environment: {}, options: {} }),
  );
  expect(hints.again.text).toBe(
    `npx nx run infra-v2:abort -- --settings '{"bakeMs": 1}' --because 'it'\\''s time'`,
  );
});

test("a command for a throwaway environment targets it instead of the user's environment", () => {
  const said = selectHintOptions({
    args: [],
    environment: { ENV: 'prod' },
    options: { region: 'eu-west-1' },
  });
  const hints = commandHints('infra-v2', 'test-create', 'nx', said).within('test-1', {
    '--key-pair': 'test-1',
  });
  expect(hints.other('destroy', '--yes').text).toBe(
    'ENV=test-1 npx nx run infra-v2:destroy -- --region eu-west-1 --key-pair test-1 --yes',
  );
});

test('an interruption exits with 130 and names the command that resumes', async () => {
  const hints = commandHints('infra-v2', 'create', 'nx', { variables: { ENV: 'prod' }, flags: {}, args: [] });
  const start = {
    hints,
    config: { cloud: 'aws', region: 'eu-west-1' },
    environment: {},
    frontend: createTestFrontend(),
  } as const;
  const interrupt = () => Promise.reject(new DOMException('interrupted', 'AbortError'));
  const error: unknown = await withCloud(start, interrupt).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(CommandFailed);
  expect(error).toMatchObject({ exitCode: 130, next: 'ENV=prod npx nx run infra-v2:create' });
});

test.each([
  ['npx moult', 'ENV=prod npx moult infra-v1 create', 'npx moult image build consul/v1'],
  ['infra/run', 'ENV=prod infra/run v1 create', 'infra/run v2 image build consul/v1'],
])('hints use the launcher %s', (starter, create, build) => {
  const said = { variables: { ENV: 'prod' }, flags: {}, args: [], scope: '@moult/', starter };
  const hints = commandHints('infra-v2', 'upgrade', 'bin', said);
  expect(hints.by('infra-v1', 'create').text).toBe(create);
  expect(hints.within('prod').by('infra-v1', 'create').text).toBe(create);
  expect(hints.build?.({ name: 'consul', version: 'v1' }).text).toBe(build);
});

test('the build hint is an Nx target in a checkout, and otherwise the package with its definition', () => {
  const image = { name: 'consul', version: 'v2' };
  expect(commandHints('infra-v2', 'create', 'nx').build?.(image).text).toBe(
    'npx nx run consul-image-v2:build',
  );
  const said = { variables: {}, flags: { '--region': 'eu-west-1' }, args: [], scope: '@moult/' };
  expect(commandHints('infra-v2', 'create', 'bin', said).build?.(image).text).toBe(
    'AWS_REGION=eu-west-1 npx @moult/moult image build consul/v2',
  );
  expect(commandHints('infra-v2', 'create', 'nx').build?.(image, '1.12.9').text).toBe(
    'npx nx run consul-image-v2:build -- --service-version 1.12.9',
  );
  expect(commandHints('infra-v2', 'create', 'bin', said).build?.(image, '1.12.9').text).toMatch(
    / image build consul\/v2 --service-version 1\.12\.9$/,
  );
});
