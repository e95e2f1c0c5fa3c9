import { describe, expect, it } from 'vitest';
import { versionPath, wayBack } from './version-path.js';

const oneMinorVersion = 'etcd goes one minor version at a time';

const defragmentationFault = 'data may be damaged when a snapshot is applied while a member defragments';

describe('the version path', () => {
  it.each([
    ['3.4.23', '3.4.23'],
    ['3.4.23', '3.4.34'],
    ['3.4.23', '3.5.16'],
    ['3.4.3', '3.5.16'],
    ['3.5.1', '3.5.16'],
    ['3.5.32', '3.6.5'],
    ['3.6.11', '3.7.0'],
    ['3.5.33', '3.6.5'],
  ])('from %s to %s is allowed', (from, to) => {
    expect(versionPath(from, to)).toMatchObject({ kind: 'allowed' });
  });

  it.each([
    ['3.4.23', '3.6.5', `${oneMinorVersion}; go to 3.5 first`],
    ['3.3.27', '3.5.16', `${oneMinorVersion}; go to 3.4 first`],
    [
      '3.5.31',
      '3.6.5',
      'every member must be at 3.5.32 or later first: removed members may come back, and voters turn into learners',
    ],
    [
      '3.6.10',
      '3.7.0',
      'every member must be at 3.6.11 or later first: earlier patch levels are not known to work beside 3.7',
    ],
    [
      '3.4.23',
      '3.5.2',
      '3.5.2 is not to be used: members may diverge when one is killed under load (etcd issue 13766)',
    ],
    ['3.4.23', '3.5.3', '3.5.3 is not to be used: its fix for diverging members has a bug, fixed in 3.5.4'],
    [
      '3.4.23',
      '3.5.5',
      '3.5.5 is not to be used: members may diverge when one is killed while it defragments',
    ],
    [
      '3.3.27',
      '3.4.7',
      '3.4.7 is not to be used: members with authentication may diverge (etcd issue 11651)',
    ],
    ['3.4.19', '3.4.21', '3.4.21 is not to be used: a member added with authentication enabled may diverge'],
    ['3.5.33', '3.6.4', `3.6.4 is not to be used: ${defragmentationFault}; fixed in 3.6.5`],
    ['3.5.16', '3.4.34', 'this is a downgrade, which only a rollback may do'],
    ['3.5.16', '4.0.0', 'etcd has no instructions for this step to another major version'],
    ['unknown', '3.5.16', '"unknown" is not a version'],
    ['3.4.23', 'latest', '"latest" is not a version'],
  ])('from %s to %s is refused: %s', (from, to, because) => {
    expect(versionPath(from, to)).toMatchObject({ kind: 'refused', because });
  });
});

describe('with authentication enabled', () => {
  const facts = { 'access control': 'on' };

  it('3.4 to 3.5 and back is refused, because passwords set meanwhile would become empty', () => {
    expect(versionPath('3.4.23', '3.5.16', facts)).toMatchObject({ kind: 'refused' });
    expect(wayBack({ from: '3.5.16', to: '3.4.23', spread: 'mixed', facts })).toMatchObject({
      kind: 'refused',
    });
    expect(versionPath('3.5.16', '3.5.30', facts)).toEqual({ kind: 'allowed' });
  });
});

it('a version with a known bug is allowed with a warning', () => {
  expect(versionPath('3.4.23', '3.5.16')).toEqual({
    kind: 'allowed',
    caution: `etcd 3.5.16: part of a write transaction may be applied, and ${defragmentationFault}; both fixed in 3.5.23.`,
  });
});

// The bug behind this version rule was fixed in etcd 3.4.38, 3.5.23 and 3.6.5: https://github.com/etcd-io/etcd/tree/main/CHANGELOG
it.each([
  ['3.4.23', '3.4.37', 'caution'],
  ['3.4.23', '3.4.38', 'nothing'],
  ['3.5.6', '3.5.16', 'caution'],
  ['3.5.16', '3.5.22', 'caution'],
  ['3.5.16', '3.5.23', 'nothing'],
])('from %s to %s, the ruling on the defragmentation bug is %s', (from, to, said) => {
  const ruling = versionPath(from, to);
  expect(ruling.kind).toBe('allowed');
  expect('caution' in ruling && ruling.caution.includes('defragments')).toBe(said === 'caution');
});

describe('a rollback', () => {
  it('is allowed once the operator has lowered the cluster version, though every binary is the new one', () => {
    const asked = { from: '3.6.11', to: '3.5.32', spread: 'upgraded' } as const;
    expect(wayBack({ ...asked, facts: { 'cluster version': '3.5.0' } })).toEqual({ kind: 'allowed' });
    expect(wayBack({ ...asked, facts: { 'cluster version': '3.6.0' } })).toMatchObject({ kind: 'refused' });
  });

  it.each(['mixed', 'upgraded'] as const)('within one minor version is allowed while %s', (spread) => {
    expect(wayBack({ from: '3.5.16', to: '3.5.12', spread })).toEqual({ kind: 'allowed' });
    expect(wayBack({ from: '3.5.16', to: '3.5.16', spread })).toEqual({ kind: 'allowed' });
  });

  it('to the previous minor version is allowed while one member still runs it', () => {
    expect(wayBack({ from: '3.5.16', to: '3.4.23', spread: 'mixed' })).toEqual({ kind: 'allowed' });
  });

  it('is refused once all members are upgraded, and points to the volume snapshot', () => {
    expect(wayBack({ from: '3.5.16', to: '3.4.23', spread: 'upgraded' })).toEqual({
      kind: 'refused',
      because:
        'every member runs 3.5.16 and the cluster version was raised, so the old version cannot read the data; use the volume snapshot taken before the upgrade',
    });
  });

  it('from 3.6 on can also use etcd’s downgrade API', () => {
    expect(wayBack({ from: '3.6.5', to: '3.5.32', spread: 'upgraded' })).toMatchObject({
      kind: 'refused',
      because: expect.stringContaining(
        'enable the downgrade in etcd itself first, or use the volume snapshot',
      ) as unknown,
    });
  });

  it.each(['mixed', 'upgraded'] as const)('over two minor versions is refused while %s', (spread) => {
    expect(wayBack({ from: '3.6.5', to: '3.4.23', spread })).toMatchObject({ kind: 'refused' });
  });
});

it.each([
  ['3.3.27', '3.6.5', '3.4.45'],
  ['3.4.23', '3.6.5', '3.5.36'],
  ['3.5.31', '3.6.5', '3.5.36'],
  ['3.6.5', '3.7.0', '3.6.18'],
  ['3.4.23', '3.5.2', '3.5.36'],
])('the refusal of %s to %s suggests %s, which is allowed', (from, to, next) => {
  expect(versionPath(from, to)).toMatchObject({ kind: 'refused', next });
  expect(versionPath(from, next).kind).toBe('allowed');
});

it('no version is suggested if the cluster’s state is the obstacle', () => {
  expect(versionPath('3.4.23', '3.5.36', { 'access control': 'on' })).not.toHaveProperty('next');
});
