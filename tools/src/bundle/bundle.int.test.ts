import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { loadDefinition } from '@moult/image-builder';
import { definitionDigest } from '@moult/image-builder/internal';
import { programs } from '@moult/moult/internal';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { digestFolder } from '../container/layer.js';
import { bundleMoult } from './bundle-moult.js';

const root = resolve(import.meta.dirname, '../../..');

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-bundle-'));
  await bundleMoult(join(folder, 'one'));
});
afterAll(() => rm(folder, { recursive: true }));

test('every command starts from the bundle alone, and an unknown one is refused', async () => {
  const type = (...args: string[]) =>
    execa(process.execPath, [join(folder, 'one/main.js'), ...args], { cwd: folder, reject: false });
  for (const { name } of programs) {
    const { exitCode, stdout, stderr } = await type(name, '--help');
    expect(exitCode, `${name}: ${stderr}`).toBe(0);
    expect(stdout).toContain('Usage: ');
  }
  expect((await type('infra-v9')).exitCode).toBe(1);
});

// The `image.js` case simulates newer Node.js versions, which load an `image.ts` natively instead of through a loader.
test.each(['image.ts', 'image.js'])(
  'a user’s %s finds the image builder without any other package',
  async (name) => {
    const own = join(folder, 'own', name);
    await mkdir(own, { recursive: true });
    await writeFile(join(own, 'package.json'), '{ "type": "module" }');
    const text = `import { defineImage } from '@moult/image-builder';
export const image = defineImage({ name: 'demo', version: '', base: { name: 'debian-12-*', owners: ['1'] } });\n`;
    await writeFile(join(own, name), text);
    const env = { AWS_ENDPOINT_URL: 'http://127.0.0.1:9', AWS_REGION: 'us-east-1' };
    const args = [join(folder, 'one/main.js'), 'image', 'build', own];
    const { stderr } = await execa(process.execPath, args, { cwd: folder, env, reject: false });
    expect(stderr).toContain(`${join(own, name)}: version: `);
  },
);

test("an image.ts in any folder can extend one of Moult's recipes", async () => {
  const own = join(folder, 'own', 'extended');
  await mkdir(own, { recursive: true });
  const text = `import { consulImage } from '@moult/consul-images/shared-2';
const consul = consulImage({ version: 'v9', base: 'debian-12-amd64-*', consul: '1.8.7' });
export const image = { ...consul, tests: [...consul.tests, { script: 'missing.sh' }] };\n`;
  await writeFile(join(own, 'image.ts'), text);
  const env = { AWS_ENDPOINT_URL: 'http://127.0.0.1:9', AWS_REGION: 'us-east-1' };
  const args = [join(folder, 'one/main.js'), 'image', 'build', own];
  const { stderr } = await execa(process.execPath, args, { cwd: folder, env, reject: false });
  // The build reads the deliberately missing test script last, so this error proves that the bundle contains all of the recipe's own files.
  expect(stderr).toContain('missing.sh cannot be read');
});

const images = ['consul', 'etcd', 'postgres'].flatMap((service) =>
  ['v1', 'v2', 'v3'].map((version) => `${service}/${version}`),
);

// If the bundled definition differed from the checkout's, the bundle would rebuild an existing image, and a cluster would have two images
// with one name.
test.each(images)('the definition of image %s is the same in the bundle', async (image) => {
  const [here, there] = await Promise.all(
    [root, join(folder, 'one')].map((place) => loadDefinition(join(place, 'images', image))),
  );
  expect(there && definitionDigest(there)).toBe(here && definitionDigest(here));
});

test('the same sources give the same bundle', async () => {
  await bundleMoult(join(folder, 'two'));
  expect(await digestFolder(join(folder, 'two'))).toBe(await digestFolder(join(folder, 'one')));
});

test('an Nx target reuses its bundle until a source changes', async () => {
  await mkdir(join(root, '.moult'), { recursive: true });
  const project = await mkdtemp(join(root, '.moult/project-'));
  onTestFinished(() => rm(project, { recursive: true }));
  await mkdir(join(project, 'src'));
  await writeFile(
    join(project, 'src/main.ts'),
    "import { word } from './word.js'; console.log(word, process.argv.slice(2).join(), import.meta.dirname);",
  );
  const runWith = async (word?: string) => {
    if (word !== undefined) await writeFile(join(project, 'src/word.ts'), `export const word = '${word}';`);
    const args = [join(root, 'tools/run-bundled.mjs'), relative(root, project), 'status', '--json'];
    return (await execa(process.execPath, args)).stdout;
  };
  const first = await runWith('old');
  expect(first).toMatch(/^old status,--json /);
  expect(await runWith()).toBe(first);
  expect(await runWith('new')).toMatch(/^new status,--json /);
});
