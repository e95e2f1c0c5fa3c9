import { expect, test } from 'vitest';
import { carriedFiles, judgeLostFiles, type NodeFiles } from './lost-files.js';

const node = (name: string, of: Partial<NodeFiles> = {}): NodeFiles => ({
  node: name,
  needed: [],
  own: [],
  changed: [],
  ...of,
});

// Safety rule: a member does not start on its new root volume if a file that it needs is missing there.
test('a missing file that a member needs is a blocker, unless the operator confirms that the image has it', () => {
  const nodes = [node('a', { needed: ['/etc/etcd/ca.pem'] }), node('b')];
  expect(judgeLostFiles(nodes, { files: 'unknown' })).toMatchObject([
    {
      kind: 'refused',
      next: expect.stringMatching(/^\/etc\/etcd\/ca\.pem \(a\)\n[^]*--yes-missing-files/) as string,
    },
  ]);
  expect(judgeLostFiles(nodes, { files: 'given' })).toMatchObject([{ kind: 'warning' }]);
});

// Safety rule: missing files are detected also in a cluster without TLS, whose command line names no file.
test('a unit, drop-in, program or environment file from after the first boot is refused', () => {
  const own = ['/etc/etcd.env', '/etc/systemd/system/etcd.service', '/usr/local/bin/etcd'];
  const found = judgeLostFiles([node('a', { own, changed: own })], { files: 'unknown' });
  expect(found).toMatchObject([{ kind: 'refused', reason: 'files-missing' }]);
  expect(found[0]?.next?.split('\n').slice(0, 3)).toEqual(own);
});

test('other changed files are listed once for all nodes, without system-generated ones', () => {
  const changed = [
    '/etc/hosts',
    '/etc/hostname',
    '/var/lib/dhcp/',
    '/root/.bash_history',
    '/etc/cron.d/backup',
    '/opt/agent/',
  ];
  const [found, more] = judgeLostFiles([node('a', { changed }), node('b', { changed })], {
    files: 'unknown',
  });
  expect(found?.kind).toBe('warning');
  expect(found?.next?.split('\n').slice(0, -1)).toEqual([
    '/etc/hostname',
    '/etc/cron.d/backup',
    '/opt/agent/',
  ]);
  expect(more).toBeUndefined();
});

test('a long list is truncated with the number of omitted files', () => {
  const changed = Array.from({ length: 50 }, (_, at) => `/etc/app/${String(at)}`);
  const lines = judgeLostFiles([node('a', { changed })], { files: 'unknown' })[0]?.next?.split('\n');
  expect(lines?.at(-2)).toBe('and 10 more');
});

test('there is no finding if no file was changed', () => {
  expect(judgeLostFiles([node('a', { changed: ['/etc/machine-id'] })], { files: 'unknown' })).toEqual([]);
});

const provisioned = node('a', {
  own: ['/etc/etcd.env', '/usr/local/bin/etcd'],
  needed: ['/etc/a.pem', '/etc/hosts'],
  carriable: {
    '/etc/a.pem': 'yes',
    '/etc/etcd.env': 'yes',
    '/etc/hosts': 'yes',
    '/etc/passwd': 'yes',
    '/etc/agent': 'yes',
    '/usr/local/bin/etcd': 'program',
  },
});

test.each([
  [{ files: 'unknown' }, ['/etc/a.pem', '/etc/etcd.env'], ['refused', 'fact']],
  [{ files: 'programs' }, ['/etc/a.pem', '/etc/etcd.env'], ['warning', 'fact']],
  [{ files: 'given' }, [], ['warning']],
  [{ files: 'given', carry: ['/etc/agent'] }, ['/etc/agent'], ['warning', 'fact']],
] as const)('with %j a node carries %j', (options, files, kinds) => {
  expect(carriedFiles(provisioned, options)).toEqual(files);
  expect(judgeLostFiles([provisioned, node('b')], options).map(({ kind }) => kind)).toEqual(kinds);
});

test('an /etc/hosts that names other machines is carried, or else refused', () => {
  const own = ['/etc/hosts'];
  expect(carriedFiles({ ...provisioned, own }, { files: 'unknown' })).toContain('/etc/hosts');
  expect(judgeLostFiles([node('a', { own })], { files: 'unknown' })).toMatchObject([
    { reason: 'files-missing' },
  ]);
});

test('--yes-missing-programs does not cover a file that is too large to carry', () => {
  const large = node('a', { needed: ['/etc/geo.db'], carriable: { '/etc/geo.db': 'large' } });
  expect(judgeLostFiles([large], { files: 'programs' })).toMatchObject([{ reason: 'files-missing' }]);
});

test.each(['/usr/local/bin/etcd', '/etc/passwd', '/etc/typo'])('--carry %s is refused', (path) => {
  const options = { files: 'given', carry: [path] } as const;
  expect(judgeLostFiles([provisioned], options)[0]).toMatchObject({ reason: 'file-not-carriable' });
  expect(carriedFiles(provisioned, options)).toEqual([]);
});

test("a node's certificate in /etc/ssl/certs is carried, and the system's CA bundle is not", () => {
  const needed = ['/etc/ssl/certs/ca-certificates.crt', '/etc/ssl/certs/etcd-1.pem'];
  const carriable = Object.fromEntries(needed.map((file) => [file, 'yes'] as const));
  expect(carriedFiles(node('a', { needed, carriable }), { files: 'unknown' })).toEqual([needed[1]]);
});
