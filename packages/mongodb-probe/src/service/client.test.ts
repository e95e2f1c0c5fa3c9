import { expect, test } from 'vitest';
import { adoption } from './adoption.js';
import { client } from './client.js';

test('the primary and each member get a connection string, whose password is in a file', () => {
  const secrets = new Map([['password-admin', 'secret']]);
  const { variables, files } = client.settings(['127.0.0.1:1', '127.0.0.1:2'], secrets, '/tmp/a b');
  expect(Object.keys(variables)).toEqual(['MONGODB_URI', 'MONGODB_URI_1']);
  expect(JSON.stringify(variables)).not.toContain('secret');
  const uri = new URL(files['MONGODB_URI_1'] ?? '');
  expect([uri.password, uri.port, uri.searchParams.get('tlsCAFile')]).toEqual([
    'secret',
    '2',
    '/tmp/a b/ca.pem',
  ]);
});

test.each([
  ['http', '10.0.1.5', ''],
  ['https', '127.0.0.1', '&tls=true'],
  ['https', '10.0.1.5', '&tls=true&tlsAllowInvalidHostnames=true'],
] as const)('an adopted member at %s://%s', (scheme, host, options) => {
  expect(adoption.clientVariables?.([`${scheme}://127.0.0.1:40000`], { scheme, host, port: 27_017 })).toEqual(
    {
      MONGODB_URI: `mongodb://127.0.0.1:40000/?directConnection=true${options}`,
    },
  );
});
