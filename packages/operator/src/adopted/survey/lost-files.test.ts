import { expect, test } from 'vitest';
import { judgeLostFiles, type NodeFiles } from './lost-files.js';

const node = (name: string, of: Partial<NodeFiles> = {}): NodeFiles => ({
  node: name,
  needed: [],
  own: [],
  changed: [],
  ...of,
});

// Safety rule: without such a file the member does not start on its new root volume.
test('a file that a member needs to start is refused, until somebody says that the image has it', () => {
  const nodes = [node('a', { needed: ['/etc/etcd/ca.pem'] }), node('b')];
  expect(judgeLostFiles(nodes, 'unknown')).toMatchObject([
    {
      kind: 'refused',
      next: expect.stringMatching(/^\/etc\/etcd\/ca\.pem \(a\)\n[^]*--yes-missing-files/) as string,
    },
  ]);
  expect(judgeLostFiles(nodes, 'given')).toMatchObject([{ kind: 'warning' }]);
});

// Safety rule: the same holds for a cluster without TLS, whose command line names no file.
test('a unit, drop-in, program or environment file from after the first boot is refused', () => {
  const own = ['/etc/etcd.env', '/etc/systemd/system/etcd.service', '/usr/local/bin/etcd'];
  const found = judgeLostFiles([node('a', { own, changed: own })], 'unknown');
  expect(found).toMatchObject([{ kind: 'refused', reason: 'files-missing' }]);
  expect(found[0]?.next?.split('\n').slice(0, 3)).toEqual(own);
});

test('what else was changed is listed once for all nodes, and without what systems make', () => {
  const changed = [
    '/etc/hostname',
    '/var/lib/dhcp/',
    '/root/.bash_history',
    '/etc/cron.d/backup',
    '/opt/agent/',
  ];
  const [found, more] = judgeLostFiles([node('a', { changed }), node('b', { changed })], 'unknown');
  expect(found?.kind).toBe('warning');
  expect(found?.next?.split('\n').slice(0, -1)).toEqual(['/etc/cron.d/backup', '/opt/agent/']);
  expect(more).toBeUndefined();
});

test('a list that is too long ends with the number of the rest', () => {
  const changed = Array.from({ length: 50 }, (_, at) => `/etc/app/${String(at)}`);
  const lines = judgeLostFiles([node('a', { changed })], 'unknown')[0]?.next?.split('\n');
  expect(lines?.at(-2)).toBe('and 10 more');
});

test('where nothing was changed, nothing is said', () => {
  expect(judgeLostFiles([node('a', { changed: ['/etc/machine-id'] })], 'unknown')).toEqual([]);
});
