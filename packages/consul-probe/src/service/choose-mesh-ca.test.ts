import { createStoredAuthority } from '@moult/member-probe/internal/certificates';
import { expect, test } from 'vitest';
import { certificateOf } from '../access/secrets.js';
import { chooseMeshCa, type MeshFacts } from './choose-mesh-ca.js';
import { toMeshRecord } from './mesh-record.js';

async function createRoot(trustDomain: string, excludes?: string) {
  const validity = { notBefore: new Date(0), notAfter: new Date(1e13) };
  const made = await createStoredAuthority('mesh', validity, excludes === undefined ? {} : { excludes });
  return { trustDomain, certificate: certificateOf(made) };
}

const [current, retired, unconstrained, ofEmptyCluster] = await Promise.all([
  createRoot('a.consul', 'prod.consul'),
  createRoot('a.consul', 'prod.consul'),
  createRoot('a.consul'),
  createRoot('b.consul'),
]);

const usual: MeshFacts = {
  environment: 'prod',
  shown: null,
  backup: current,
  isOwnBackup: true,
  recorded: toMeshRecord(current),
};

test.each<[string, Partial<MeshFacts>, string]>([
  [
    'a leader shows a CA that was rotated by hand',
    { shown: { root: unconstrained, hasLeader: true } },
    'server',
  ],
  [
    'a lone server shows the recorded CA',
    { shown: { root: current, hasLeader: false }, backup: retired },
    'server',
  ],
  [
    'a server of an older cluster shows its CA',
    { shown: { root: current, hasLeader: false }, recorded: null },
    'server',
  ],
  [
    'a lone server shows the successor of the recorded CA',
    { shown: { root: { ...unconstrained, retired: [current.certificate] }, hasLeader: false } },
    'server',
  ],
  ['a leader shows that there is none', { shown: { root: null, hasLeader: true }, recorded: null }, 'server'],
  ['a lone server has outdated data', { shown: { root: retired, hasLeader: false } }, 'backup'],
  [
    'a lone server has not replayed its log',
    { shown: { root: null, hasLeader: false }, recorded: null },
    'backup',
  ],
  ['the servers were emptied', { shown: { root: ofEmptyCluster, hasLeader: true } }, 'backup'],
  ['no server answers', {}, 'backup'],
  ['an older cluster has no record', { recorded: null }, 'backup'],
])('the CA is kept if %s', (_, facts, source) => {
  expect(chooseMeshCa({ ...usual, ...facts })).toEqual({ source });
});

test.each<[string, Partial<MeshFacts>]>([
  ['it has been replaced since the backup', { backup: retired }],
  ["the backup is another cluster's", { isOwnBackup: false, recorded: null }],
  ['lacks name constraints', { backup: unconstrained, recorded: toMeshRecord(unconstrained) }],
  ['lacks name constraints', { environment: 'staging' }],
  ['the backup has none', { backup: null }],
  ['replaced since', { shown: { root: ofEmptyCluster, hasLeader: true }, recorded: toMeshRecord(null) }],
])('a new CA is announced: %s', (because, facts) => {
  expect(chooseMeshCa({ ...usual, ...facts })).toEqual({
    source: 'new',
    warning: expect.stringContaining(because) as string,
  });
});

test('nothing is announced to a cluster that never had a CA', () => {
  expect(chooseMeshCa({ ...usual, backup: null, recorded: null })).toEqual({ source: 'new', warning: null });
});
