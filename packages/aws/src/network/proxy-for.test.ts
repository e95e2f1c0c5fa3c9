import { expect, test } from 'vitest';
import { proxyFor } from './proxy-for.js';

const way = (url: string, environment: Readonly<Record<string, string>>): string | undefined =>
  proxyFor(new URL(url), environment)?.host;
const ec2 = 'https://ec2.eu-central-1.amazonaws.com';
const both = { HTTPS_PROXY: 'http://secure:1', HTTP_PROXY: 'http://plain:2' };

test.each([
  [ec2, both, 'secure:1'],
  ['http://moto.test', both, 'plain:2'],
  // As in the AWS CLI, HTTPS requests do not use HTTP_PROXY.
  [ec2, { HTTP_PROXY: 'http://plain:2' }, undefined],
  [ec2, { https_proxy: 'http://small:3', HTTPS_PROXY: 'http://large:4' }, 'small:3'],
  [ec2, { https_proxy: '', HTTPS_PROXY: 'http://large:4' }, 'large:4'],
  [ec2, { HTTPS_PROXY: 'proxy.example.com:3128' }, 'proxy.example.com:3128'],
  [ec2, { ALL_PROXY: 'http://all:5' }, 'all:5'],
])('%s with %j goes by %s', (url, environment, proxy) => {
  expect(way(url, environment)).toBe(proxy);
});

test.each([
  '*',
  'amazonaws.com',
  '.amazonaws.com',
  '*.amazonaws.com',
  'x, EC2.eu-central-1.amazonaws.com:443',
])('NO_PROXY=%s bypasses the proxy', (exception) => {
  expect(way(ec2, { ...both, NO_PROXY: exception })).toBeUndefined();
  expect(way(ec2, { ...both, no_proxy: exception })).toBeUndefined();
});

test.each(['', 'zonaws.com', 'ec2.eu-central-1.amazonaws.com:80', '10.0.0.0/8', 'ec2'])(
  'NO_PROXY=%s does not match',
  (exception) => {
    expect(way(ec2, { ...both, NO_PROXY: exception })).toBe('secure:1');
  },
);

test('NO_PROXY matches an address by its CIDR block', () => {
  expect(way('https://10.1.2.3', { ...both, NO_PROXY: '10.0.0.0/8' })).toBeUndefined();
  expect(way('https://11.1.2.3', { ...both, NO_PROXY: '10.0.0.0/8,10.0.0.0/99' })).toBe('secure:1');
});

// Safety rule: calls to a local cloud must not be sent to the proxy's own loopback interface.
test.each([
  'http://127.0.0.1:4566',
  'http://127.9.9.9',
  'http://localhost',
  'http://[::1]:80',
  'http://169.254.169.254',
])('%s is never reached by a proxy', (url) => {
  expect(way(url, both)).toBeUndefined();
});

const notAnAddress = 'is not an address of a proxy';

test('a variable with an invalid proxy URL is named', () => {
  expect(() => way(ec2, { HTTPS_PROXY: 'http://[' })).toThrow(`HTTPS_PROXY ${notAnAddress}`);
  expect(() => way(ec2, { ALL_PROXY: 'http://[' })).toThrow(`ALL_PROXY ${notAnAddress}`);
});

test.each(['socks5h://127.0.0.1:1080', 'socks5://user:secret@proxy', 'SOCKS4://proxy:1080', 'ftp://proxy'])(
  'a non-HTTP proxy such as %s is refused with the variable’s name and advice',
  (proxy) => {
    expect(() => way(ec2, { ALL_PROXY: proxy })).toThrow(/^ALL_PROXY names a \w+ proxy, .*set HTTPS_PROXY/);
    expect(() => way(ec2, { https_proxy: proxy })).toThrow(/^https_proxy names (?!.*secret)/);
    expect(way(ec2, { ALL_PROXY: proxy, HTTPS_PROXY: 'http://a:1' })).toBe('a:1');
  },
);
