import { expect, test } from 'vitest';
import type { CloudAccess } from './cloud-access.js';
import { parseExpiry, withKnownExpiry } from './credentials-expiry.js';

const now = new Date(2030, 0, 1, 12, 0);
const keys = { accessKeyId: 'ASIA1', secretAccessKey: 'secret' };
const pasted = { ...keys, sessionToken: 'token' };
const cloud = (credentials: typeof keys): CloudAccess => ({
  kind: 'aws',
  client: { region: 'us-east-1', credentials },
  env: {},
  backend: [],
});

/** Runs the expiry prompt with these answers, or without a terminal if they are null. */
async function known(credentials: typeof keys, input: readonly string[] | null) {
  const said: string[] = [];
  const answers = [...(input ?? [])];
  const question = input === null ? null : () => Promise.resolve(answers.shift() ?? '');
  const access = await withKnownExpiry(cloud(credentials), {
    say: (line) => void said.push(line),
    question,
    now: () => now,
  });
  return { access, said, left: answers.length };
}

// Safety rule: without a known expiry, temporary credentials count as permanent, and may expire while a node is out of service.
test('the expiry of pasted session credentials is prompted for, and applies to the whole run', async () => {
  const { access, said } = await known(pasted, ['soon', '45m']);
  expect(access.client.credentials).toEqual({ ...pasted, expiration: new Date(2030, 0, 1, 12, 45) });
  expect(said).toEqual(['soon is neither a time like 14:30 nor a duration like 45m']);
});

test.each([[null], [['']]])('an unknown expiry causes a warning: %j', async (input) => {
  const { access, said } = await known(pasted, input);
  expect(access).toEqual(cloud(pasted));
  expect(said).toEqual([expect.stringMatching(/^warning: .*AWS_CREDENTIAL_EXPIRATION/)]);
});

test('permanent credentials and those with a known expiry need no prompt', async () => {
  const ending = { ...pasted, expiration: now };
  for (const credentials of [keys, ending]) {
    expect(await known(credentials, ['1h'])).toEqual({ access: cloud(credentials), said: [], left: 1 });
  }
});

test.each([
  ['14:30', new Date(2030, 0, 1, 14, 30)],
  ['9:05', new Date(2030, 0, 2, 9, 5)],
  ['8h', new Date(2030, 0, 1, 20, 0)],
  ['1h30m', new Date(2030, 0, 1, 13, 30)],
  ['2030-01-01T15:00:00Z', new Date('2030-01-01T15:00:00Z')],
  ['25:00', null],
  ['h', null],
  ['tomorrow', null],
])('%s is parsed as a time', (text, end) => {
  expect(parseExpiry(text, now)).toEqual(end);
});
