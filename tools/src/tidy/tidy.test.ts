import { describe, expect, test } from 'vitest';
import { evidence } from './evidence.js';
import { folderCircles } from './folder-circles.js';
import { links } from './links.js';
import { manifests } from './manifests.js';
import { oneMechanism } from './one-mechanism.js';
import { places } from './places.js';
import { rootCommands } from './root-commands.js';
import type { SourceFile } from './rule.js';
import { sizes } from './sizes.js';

const file = (path: string, text = ''): SourceFile => ({ path, text });
const lines = (count: number): string => 'x\n'.repeat(count);

describe('sizes', () => {
  test('a source file may have 300 lines and not one more', () => {
    expect(sizes([file('packages/a/src/a.ts', lines(300))])).toEqual([]);
    expect(sizes([file('packages/a/src/a.ts', lines(301))])).toMatchObject([{ line: 301 }]);
  });

  test.each([
    'a/swap.transcript.txt',
    'a/__golden__/swap.txt',
    'a/testdata/swap.txt',
    'a/testdata/b/c/swap.txt',
  ])('a transcript may have 80 lines and not one more: %s', (path) => {
    expect(sizes([file(path, lines(80))])).toEqual([]);
    expect(sizes([file(path, lines(81))])).toMatchObject([{ line: 81 }]);
  });

  test('a golden of synthesised Terraform may have any number of lines', () => {
    expect(sizes([file('infra/v1/src/__golden__/cdk.tf.json', lines(5000))])).toEqual([]);
  });
});

describe('commands that a unit runs as root', () => {
  const check = (...settings: string[]) =>
    rootCommands([file('images/a/a.service', ['ExecStartPre=+/bin/configure', ...settings].join('\n'))]);

  test('must not get a home that the unit’s user can write', () => {
    expect(check('User=a')).toMatchObject([{ line: 1 }]);
    expect(check('User=a', 'Environment=HOME=/nonexistent', 'Environment=HOME=/run/a')).toHaveLength(1);
  });

  test('are allowed without a home, and in a unit of root', () => {
    expect(check('User=a', 'Environment=LANG=C HOME=/nonexistent')).toEqual([]);
    expect(check()).toEqual([]);
  });
});

describe('import cycles between folders', () => {
  const plan = file('packages/a/src/plan/plan.ts', "import { run } from '../run/run.js';\n");
  const back = "import type { Plan } from '../plan/plan.js';\n";

  test('are reported at the edge with the fewest imports', () => {
    const run = file('packages/a/src/run/run.ts', `import { x } from '../plan/x.js';\n${back}`);
    expect(folderCircles([plan, run])).toEqual([
      {
        path: 'packages/a/src/plan/plan.ts',
        line: 1,
        message: 'imports packages/a/src/run, which imports packages/a/src/plan',
      },
    ]);
  });

  test('are found through subfolders, type imports and dynamic imports', () => {
    const deep = file('packages/a/src/run/steps/one.ts', "const { x } = await import('../../plan/x.js');\n");
    expect(folderCircles([plan, deep])).toHaveLength(1);
  });

  test('are found through a third folder, and reported once', () => {
    const run = file('packages/a/src/run/run.ts', "import { ask } from '../ask/ask.js';\n".repeat(2));
    const ask = file('packages/a/src/ask/ask.ts', back.repeat(2));
    expect(folderCircles([plan, run, ask])).toEqual([
      {
        path: 'packages/a/src/plan/plan.ts',
        line: 1,
        message:
          'imports packages/a/src/run, which imports packages/a/src/ask, which imports packages/a/src/plan',
      },
    ]);
    expect(folderCircles([plan, run])).toEqual([]);
  });

  test('are found between a folder and its subfolder', () => {
    const below = file('packages/a/src/plan/steps/one.ts', "import { site } from '../site.js';\n");
    const site = file('packages/a/src/plan/site.ts', "import { two } from './steps/two.js';\n");
    expect(folderCircles([below, site])).toMatchObject([{ path: below.path, line: 1 }]);
    const other = file('packages/a/src/plan/all.ts', site.text);
    expect(folderCircles([below, other, file(site.path)])).toEqual([]);
  });

  test('are ignored for tests, main files and a package’s top-level files', () => {
    expect(folderCircles([plan, file('packages/a/src/run/run.test.ts', back)])).toEqual([]);
    expect(folderCircles([plan, file('packages/a/src/run/main.ts', back)])).toEqual([]);
    const above = file('packages/a/src/index.ts', "export { x } from './plan/plan.js';\n");
    const below = file('packages/a/src/plan/plan.ts', "import { y } from '../index.js';\n");
    expect(folderCircles([above, below])).toEqual([]);
  });
});

describe('links', () => {
  const target = file('docs/b.md', '# The Second\n\n```\n[not a link](nowhere.md)\n```\n');

  test('a link to a file, a folder, a heading and an address outside passes', () => {
    const text =
      '[a](b.md) [b](../docs) [c](b.md#the-second) [d](https://example.com/x.md) [e](#here)\n\n# Here\n';
    expect(links([file('docs/a.md', text), target])).toEqual([]);
  });

  test('a picture is a file like any other', () => {
    const document = file('docs/a.md', '![a](images/a.png) ![b](images/b.png)\n');
    const found = links([document, file('docs/images/a.png')]);
    expect(found.map(({ message }) => message)).toEqual(['images/b.png: no such file']);
  });

  test('a link to a missing file or heading is dead, and its line is named', () => {
    const found = links([file('docs/a.md', '# A\n\n[x](c.md)\n\n[y](b.md#the-third)\n'), target]);
    expect(found.map(({ line, message }) => [line, message])).toEqual([
      [3, 'c.md: no such file'],
      [5, 'b.md#the-third: no heading "the-third" there'],
    ]);
  });
});

test('a focused or skipped test is named', () => {
  const calls = [
    'it.only',
    'test.skip',
    'describe.todo',
    'test.concurrent.only',
    ['describe', 'only', 'each'].join('.'),
    'xit',
    'it.skipIf',
  ];
  const sins = calls.map((call) => `${call}('x');`).join('\n');
  expect(evidence([file('packages/a/src/a.test.ts', sins)]).map(({ line }) => line)).toEqual([
    1, 2, 3, 4, 5, 6, 7,
  ]);
  expect(evidence([file('packages/a/src/a.test.ts', "test.each([1])('%s', () => {});\nexit(1);")])).toEqual(
    [],
  );
});

test('an absolute path of the checkout is named, a longer folder name is not', () => {
  const found = places('/srv/checkout')([file('README.md', 'cd /srv/checkout/packages\ncd /srv/checkouts')]);
  expect(found.map(({ line }) => line)).toEqual([1]);
});

describe('manifests', () => {
  const sound = {
    name: '@moult/a',
    description: 'Does a.',
    license: 'Apache-2.0',
    type: 'module',
    types: './dist/index.d.ts',
    exports: { '.': './dist/index.js' },
    files: ['dist', 'README.md', 'LICENSE'],
    engines: { node: '>=26.0.0' },
    publishConfig: { access: 'public' },
    nx: { tags: ['public'], targets: { 'pack-check': {} } },
  };
  const repository = (manifest: object): SourceFile[] => [
    file('LICENSE', 'the licence'),
    file('packages/a/LICENSE', 'the licence'),
    file('packages/a/README.md', '# a'),
    file('packages/a/package.json', JSON.stringify(manifest)),
  ];

  test('a complete public package passes, and a private one is not checked', () => {
    expect(manifests(repository(sound))).toEqual([]);
    expect(manifests(repository({ private: true }))).toEqual([]);
  });

  test.each(['description', 'license', 'exports', 'files', 'engines', 'publishConfig'])(
    'a public package without "%s" is named',
    (field) => {
      const found = manifests(repository({ ...sound, [field]: undefined }));
      expect(found.map(({ message }) => message.split(':')[0])).toContain(`"${field}"`);
    },
  );

  test('a public package without pack-check is named', () => {
    const found = manifests(repository({ ...sound, nx: { tags: ['public'] } }));
    expect(found.map(({ message }) => message)).toEqual(['"nx.targets": no pack-check']);
  });

  test('a public package without README or with another licence text is named', () => {
    const files = repository(sound).filter(({ path }) => path !== 'packages/a/README.md');
    const changed = files.map((f) => (f.path === 'packages/a/LICENSE' ? { ...f, text: 'another' } : f));
    expect(manifests(changed).map(({ message }) => message)).toEqual([
      'README.md: absent',
      'LICENSE: absent or not the text of the root LICENSE',
    ]);
  });
});

test.each([
  ['await refuseDuringBackup(session);', 'backup/backup.ts', 'backup/backup.test.ts'],
  ['return withLease(lease, who, work);', 'backup/backup.ts', 'state/with-operation.ts'],
  ['new S3Lease(s3, place, now)', 'backup/backup.ts', 'state/lease.ts'],
  ["const names = ['secrets.json'];", 'commands/destroy/remove-environment.ts', 'state/records.ts'],
  ['parseReasons(text)', 'commands/execute.ts', 'messages/outcome.ts'],
  ['say(`next: ${again}`);', 'commands/execute.ts', 'messages/outcome.ts'],
  ['const lasting = new Set();', 'commands/execute.ts', 'testing/commands.ts'],
])('a second mechanism is reported: %s', (text, refused, allowed) => {
  const files = [refused, allowed].map((name) => ({ path: `packages/operator/src/${name}`, text }));
  expect(oneMechanism(files).map(({ path }) => path)).toEqual([files[0]?.path]);
});
