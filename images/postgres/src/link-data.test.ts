// @module-tag programs
import { linkSync, mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { Member } from './testing/member.js';

const checkpoint = '0/5000028';

/** A primary after `pg_upgrade --link`, with a table of two segments and an unlogged table. */
function createUpgradedPrimary(renamed: Readonly<Record<string, string>> = {}): Member {
  const linked = ['base/5/16384', 'base/5/16384.1', 'base/5/16384_fsm', 'base/5/16390'];
  const member = new Member({
    ...Object.fromEntries(linked.map((name) => [`15/${name}`, 'of the primary'])),
    '17/PG_VERSION': '17',
    '17/base/5/1259': 'new catalog',
    '17/base/5/16390_init': 'empty',
    'upgrade/log': '',
  });
  for (const name of linked) {
    const path = member.path(`17/${renamed[name] ?? name}`);
    mkdirSync(dirname(path), { recursive: true });
    linkSync(member.path(`15/${name}`), path);
  }
  member.replaceProgram('pack', `${member.path('../../lib/link-data')} pack 15 17 >${member.path('files')}`);
  return member;
}

const standbyFiles = {
  '15/global/pg_control': `in archive recovery\n${checkpoint}`,
  '15/base/5/1259': 'old catalog',
  '15/base/5/16384': 'first segment',
  '15/base/5/16384.1': 'second segment',
  '15/base/5/16384_vm': 'visibility map',
};

function convertStandby(standby: Member, stoppedAt = checkpoint) {
  using primary = createUpgradedPrimary();
  expect(primary.run('../bin/pack')).toEqual({ status: 0, said: '' });
  const program = standby.path('../../lib/link-data');
  standby.replaceProgram('unpack', `${program} unpack 15 ${stoppedAt} <${primary.path('files')}`);
  return standby.run('../bin/unpack');
}

test("a standby gets the primary's new catalog and links its own tables, and its old data stays usable", () => {
  using standby = new Member(standbyFiles);
  expect(convertStandby(standby)).toEqual({ status: 0, said: '' });
  const read = (name: string) => standby.read(`linked/base/5/${name}`);
  expect(['1259', '16390_init', '16390', '16384_fsm'].map(read)).toEqual([
    'new catalog',
    'empty',
    null,
    null,
  ]);
  for (const name of ['16384', '16384.1', '16384_vm']) {
    const inodeIn = (folder: string) => statSync(standby.path(`${folder}/base/5/${name}`)).ino;
    expect(inodeIn('linked')).toBe(inodeIn('15'));
  }
  for (const [name, text] of Object.entries(standbyFiles)) expect(standby.read(name)).toBe(text);
  expect(standby.read('../../run/data-linked')).toBe('');
});

test('a standby at another checkpoint than the primary links nothing', () => {
  using standby = new Member(standbyFiles);
  const { status, said } = convertStandby(standby, '0/6000028');
  expect([status, said]).toEqual([1, expect.stringContaining('the primary stopped at 0/6000028')]);
  expect(standby.read('linked/PG_VERSION')).toBeNull();
});

test('a standby that lacks a table links nothing', () => {
  const { '15/base/5/16384': _, ...files } = standbyFiles;
  using standby = new Member(files);
  const { status, said } = convertStandby(standby);
  expect([status, said]).toEqual([1, expect.stringContaining('it lacks the file base/5/16384')]);
  expect([standby.read('linked/PG_VERSION'), standby.read('linking/PG_VERSION')]).toEqual([null, null]);
});

test('files that pg_upgrade has linked under other names are refused', () => {
  using primary = createUpgradedPrimary({ 'base/5/16384': 'base/5/16400' });
  const { status, said } = primary.run('../bin/pack');
  expect([status, said]).toEqual([1, expect.stringContaining('base/5/16400 to a file with another name')]);
});
