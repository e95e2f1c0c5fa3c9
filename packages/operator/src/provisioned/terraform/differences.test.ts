import { terminalLine } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';
import { changeLines } from '../stack/change-lines.js';
import { differencesIn } from './differences.js';

const update = (change: object): string =>
  JSON.stringify({
    format_version: '1.2',
    resource_changes: [
      { address: 'a.made', change: { actions: ['create'], before: null, after: { x: 1 } } },
      { address: 'a.b', change: { actions: ['update'], ...change } },
    ],
  });

test('in-place changes are listed with before and after, including nested attributes', () => {
  const text = update({
    before: { cidr_ipv4: '203.0.113.0/24', tags: { a: '1' }, disks: [{ size: 8 }], version: 3, note: '' },
    after: { cidr_ipv4: '203.0.113.7/32', tags: {}, disks: [{ size: 20 }], note: null },
    after_unknown: { version: true, disks: [{}] },
    before_sensitive: {},
    after_sensitive: false,
  });
  const differences = differencesIn(text).get('a.b') ?? [];
  expect(changeLines([{ address: 'a.b', type: 'a', action: 'update', differences }])).toEqual([
    'terraform: 1 to change',
    '  update a.b',
    '    cidr_ipv4: 203.0.113.0/24 -> 203.0.113.7/32',
    '    tags.a: 1 -> none',
    '    disks[0].size: 8 -> 20',
  ]);
  expect([...differencesIn(text).keys()]).toEqual(['a.b']);
});

test('a secret is not shown, and a long text is cut', () => {
  const text = update({
    before: { password: 'old', script: '' },
    after: { password: 'new', script: 'x'.repeat(200) },
    after_sensitive: { password: true },
  });
  expect(differencesIn(text).get('a.b')).toEqual([
    { attribute: 'password', before: 'a secret', after: 'another secret' },
    { attribute: 'script', before: 'none', after: `${'x'.repeat(100)}…` },
  ]);
});

const policy = (port: number): string =>
  `${'{"Effect":"Allow"},'.repeat(20)}{"port":${String(port)}},${'x'.repeat(200)}`;

test.each([
  ['long texts that differ late', policy(80), policy(443)],
  ['a long text with an added suffix', 'x'.repeat(300), `${'x'.repeat(300)}y`],
  ['a line break for a space', 'allow a\ndeny b', 'allow a deny b'],
  ['a space at the end', 'ops', 'ops '],
  ['a zero-width character', 'ops', 'o\u200bps'],
  ['an absent value and the text "none"', undefined, 'none'],
])('of %s, before and after do not read the same', (_, before, after) => {
  const [found] = differencesIn(update({ before: { a: before }, after: { a: after } })).get('a.b') ?? [];
  if (found === undefined) throw new Error('no difference was found');
  expect(terminalLine(found.before).trim()).not.toBe(terminalLine(found.after).trim());
  expect(found.before.length + found.after.length).toBeLessThan(220);
});

test('a long text is shown from where it differs', () => {
  const text = update({ before: { policy: policy(80) }, after: { policy: policy(443) } });
  const [found] = differencesIn(text).get('a.b') ?? [];
  expect(found?.before).toMatch(/^….*\{"port":80\},x+…$/);
  expect(found?.after).toMatch(/^….*\{"port":443\},x+…$/);
});

test('user data of a launch template is shown as text', () => {
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  const change = {
    actions: ['update'],
    before: { user_data: base64('#!/bin/sh') },
    after: { user_data: base64('#!/bin/bash') },
  };
  const found = differencesIn(JSON.stringify({ resource_changes: [{ address: 'a', change }] }));
  expect(found.get('a')).toEqual([{ attribute: 'user_data', before: '#!/bin/sh', after: '#!/bin/bash' }]);
});
