import { type BackupList, commandHints, type Outputs } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { describeResult } from './describe-result.js';

const hints = commandHints('infra-v2', 'outputs', 'bin');
const linesOf = (command: string, result: unknown) => describeResult(command, result, hints).lines;

const outputs: Outputs = {
  environment: 'prod',
  cluster: 'etcd',
  release: 'infra-v2',
  region: 'us-east-1',
  vpcId: 'vpc-0a',
  addresses: { 'etcd-1': '10.7.0.16', 'etcd-2': '10.7.1.16' },
  endpoints: ['https://10.7.0.16:2379', 'https://10.7.1.16:2379'],
  authority: 'PEM',
  clients: { securityGroupId: 'sg-0c', ports: [{ name: 'client', port: 2379, protocol: 'tcp' }], from: [] },
  names: null,
};

test('the outputs are a table without the CA certificate', () => {
  expect(linesOf('outputs', outputs)).toEqual([
    'prod/etcd in us-east-1',
    'etcd-1                  10.7.0.16',
    'etcd-2                  10.7.1.16',
    'vpc-id                  vpc-0a',
    'endpoints               https://10.7.0.16:2379 https://10.7.1.16:2379',
    'clients-security-group  sg-0c',
    'open to clients: tcp 2379',
    'other stacks read vpc-id, addresses, endpoints, authority, clients-security-group in SSM below /moult/prod/etcd-outputs/',
  ]);
});

test('DNS names are separated by spaces, but a connection string keeps its commas', () => {
  const names = { zoneId: 'Z1', domain: 'prod', cluster: 'etcd', nodes: { 'etcd-1': 'a', 'etcd-2': 'b' } };
  const lines = linesOf('outputs', { ...outputs, names, connectionString: 'db://a,b' });
  expect(lines).toContain('node-names              a b');
  expect(lines).toContain('connection-string       db://a,b');
});

test('the outputs of a cluster without clients name the setting that opens its ports', () => {
  expect(linesOf('outputs', { ...outputs, clients: null })).toContain(
    'No port is open to clients: --clients opens them.',
  );
});

test('only a refused finding gives preflight a reason code', () => {
  const finding = { subject: 'image', state: 'warning', says: 'old' };
  expect(describeResult('preflight', [finding], hints)).toEqual({ lines: ['! image: old'], reasons: [] });
  expect(describeResult('preflight', [finding, { ...finding, state: 'refused' }], hints)).toEqual({
    lines: ['! image: old', '✗ image: old'],
    reasons: ['account-not-ready'],
  });
});

test('access lists the grants, and never prints issued credentials', () => {
  const grant = { name: 'orders', may: 'read orders/', ends: '2027-04-01T00:00:00Z' };
  expect(linesOf('access', [grant])).toEqual([
    'application  expires     permissions',
    'orders       2027-04-01  read orders/',
  ]);
  expect(linesOf('access', [])).toEqual(['no credentials have been issued to applications']);
  expect(linesOf('access', { ...grant, files: { 'key.pem': 'secret' } })).toEqual([]);
});

const backup = {
  id: 'b-1',
  serviceVersion: '3.5',
  imageId: 'ami-1',
  data: { kind: 'snapshot', bytes: 1024 ** 2 },
  expires: '2027-02-01T00:00:00Z',
};
const list: BackupList = { label: 'prod/etcd', environment: 'prod', backups: [], unrestorable: [] };

test('backup list shows the copies of runs apart, and then the backups that cannot be restored', () => {
  const backups = [backup, { ...backup, id: 'c-1', copy: true }];
  expect(linesOf('backup', { ...list, backups, unrestorable: ['b-1'] })).toEqual([
    'backup (UTC)  version  image  data     expires',
    'b-1           3.5      ami-1  1.0 MiB  2027-02-01',
    'copy of a run (UTC)  version  image  data     expires',
    'c-1                  3.5      ami-1  1.0 MiB  2027-02-01',
    'warning: these cannot be restored to this cluster: b-1',
    'To use one, define another environment as this one was at the time: ENV=OTHER npx infra-v2 restore ID --from prod',
  ]);
});

test('backup list says so if there is no backup, and a new backup is not listed', () => {
  expect(linesOf('backup', list)).toEqual(['prod/etcd has no backup']);
  expect(linesOf('backup', backup)).toEqual([]);
});
