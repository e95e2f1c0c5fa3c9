import { describe, expect, it } from 'vitest';
import { versionPath, wayBack } from './version-path.js';

const noDowngrade = 'Consul does not support going to an older version on data a newer one has written';

const noInstructions = 'HashiCorp has no instructions for this step to another major version';

describe('the version path', () => {
  it.each([
    ['1.8.7', '1.8.7'],
    ['1.8.7', '1.8.19'],
    ['1.12.0', '1.14.3'],
    ['1.14.11', '1.15.2'],
    ['1.8.0', '1.10.12'],
    ['1.7.3', '1.8.19'],
    ['1.2.4', '1.6.10'],
    ['1.16.1+ent', '1.18.0+ent'],
    ['1.21.0', '2.0.1'],
    ['1.21.5', '2.0.4'],
    ['2.0.4', '2.1.0'],
    ['1.22.3', '2.0.1'],
    ['1.15.14+ent', '1.18.12+ent'],
    ['1.18.12+ent', '1.21.7+ent'],
  ])('from %s to %s is allowed', (from, to) => {
    expect(versionPath(from, to)).toEqual({ kind: 'allowed' });
  });

  it.each([
    ['1.12.0', '1.15.2', 'at most 2 minor versions at once are supported; go to 1.14 first'],
    ['1.6.0', '1.10.12', 'at most 2 minor versions at once are supported; go to 1.8 first'],
    ['1.10.1', '1.8.7', noDowngrade],
    ['1.8.7', '1.8.6', noDowngrade],
    ['1.20.0', '2.0.0', `${noInstructions}; go to 1.22 first`],
    ['1.10.1', '2.1.0', `${noInstructions}; go to 1.12 first`],
    ['1.21.6+ent', '2.0.4+ent', 'it needs a licence from IBM, which agents accept since 1.21.7'],
    [
      '1.15.14+ent',
      '1.21.7+ent',
      'at most 2 minor versions at once are supported, or one long-term support version to the next; go to 1.18 first',
    ],
    ['1.22.7', '2.1.0', `${noInstructions}; go to 2.0 first`],
    ['1.15.14', '1.18.2', 'at most 2 minor versions at once are supported; go to 1.17 first'],
    [
      '1.12.3',
      '1.13.0',
      '1.13.0 is not to be used: a server with data of an earlier version that has mesh proxies does not start; fixed in 1.13.1',
    ],
    ['unknown', '1.8.7', '"unknown" is not a version'],
    ['1.8.7', 'latest', '"latest" is not a version'],
  ])('from %s to %s is refused: %s', (from, to, because) => {
    expect(versionPath(from, to)).toMatchObject({ kind: 'refused', because });
  });
});

/** Follows the intermediate version that each refusal suggests, until the last step is allowed. */
function way(from: string, to: string): readonly string[] {
  const ruling = versionPath(from, to);
  if (ruling.kind === 'allowed') return [to];
  const { next = from } = ruling;
  expect(versionPath(from, next), `${from} to ${next}`).toMatchObject({ kind: 'allowed' });
  return next === from ? [] : [next, ...way(next, to)];
}

it('each refusal suggests an allowed version, up to 2.1', () => {
  const rest = ['1.14.11', '1.16.6', '1.18.2', '1.20.6', '1.22.7', '2.0.4', '2.1.0'];
  expect(way('1.10.1', '2.1.0')).toEqual(['1.12.9', ...rest]);
  expect(way('1.8.7', '2.1.0').at(-1)).toBe('2.1.0');
  expect(way('1.11.4+ent', '1.15.9+ent')).toEqual(['1.13.9+ent', '1.15.9+ent']);
});

// Consul Enterprise's long-term support policy: https://developer.hashicorp.com/consul/docs/upgrade/lts
it('Consul Enterprise stops at versions with long-term support', () => {
  const rest = ['1.18.16+ent', '1.21.7+ent', '2.0.4+ent', '2.1.0+ent'];
  expect(way('1.15.14+ent', '2.1.0+ent')).toEqual(rest);
  expect(way('1.14.11+ent', '2.1.0+ent')).toEqual(['1.15.15+ent', ...rest]);
  expect(way('1.17.3+ent', '1.21.7+ent')).toEqual(['1.18.16+ent', '1.21.7+ent']);
  expect(way('1.21.5+ent', '2.1.0+ent')).toEqual(rest.slice(1));
  expect(way('1.12.9+ent', '1.15.15+ent')).toEqual(['1.14.11+ent', '1.15.15+ent']);
});

it.each([
  ['1.21.7+ent', '2.0.4+ent', 'a licence from HashiCorp'],
  ['1.22.7+ent', '2.0.4+ent', 'a licence from HashiCorp'],
  ['1.12.9', '1.13.1', 'auto_encrypt'],
  ['1.13.9', '1.14.0', 'uses TLS for gRPC'],
  ['1.14.11', '1.16.1', 'wrong endpoints'],
  ['1.14.9', '1.14.10', 'root_pki_namespace'],
  ['1.14.11', '1.15.6', 'root_pki_namespace'],
  ['1.15.10', '1.16.2', 'root_pki_namespace'],
])('from %s to %s is allowed with a warning: %s', (from, to, words) => {
  const caution = expect.stringContaining(words) as string;
  expect(versionPath(from, to)).toEqual({ kind: 'allowed', caution });
});

it('there is no licence warning for the Community Edition, or if the version is already running', () => {
  expect(versionPath('1.22.7', '2.0.4')).toEqual({ kind: 'allowed' });
  expect(versionPath('2.0.3+ent', '2.0.4+ent')).toEqual({ kind: 'allowed' });
  expect(versionPath('1.13.1', '1.13.1')).toEqual({ kind: 'allowed' });
});

it('the refusal of a downgrade suggests the running version', () => {
  expect(versionPath('2.1.0', '1.12.9')).toMatchObject({ kind: 'refused', next: '2.1.0' });
});

describe('a rollback', () => {
  it('to the same version is allowed, because only the instance changes', () => {
    expect(wayBack({ from: '1.8.7', to: '1.8.7', spread: 'upgraded' })).toEqual({ kind: 'allowed' });
  });

  it.each(['mixed', 'upgraded'] as const)('to an older version is refused while %s', (spread) => {
    const ruling = wayBack({ from: '1.10.12', to: '1.8.19', spread });
    expect(ruling).toMatchObject({
      kind: 'refused',
      because: expect.stringContaining('restore the copy') as unknown,
    });
  });
});
