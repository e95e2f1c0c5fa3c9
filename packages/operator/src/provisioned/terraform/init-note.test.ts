// @module-tag programs
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Terraform } from './terraform.js';

/** A fake Terraform: `init` writes the same files as the real one, and `plan` requires them. */
const standIn = `#!/bin/sh
echo "$1" >> started
case "$1" in
  init)
    mkdir -p .terraform/providers
    echo "$*" > .terraform/terraform.tfstate
    touch .terraform.lock.hcl ;;
  plan)
    [ -d .terraform/providers ] && exit 0
    echo '{"type":"diagnostic","diagnostic":{"severity":"error","summary":"Required plugins are not installed","detail":"To download them, run:\\n  terraform init"}}'
    exit 1 ;;
esac
`;

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'moult-init-'));
  writeFileSync(join(folder, 'stand-in'), standIn, { mode: 0o700 });
  configure({ backend: { s3: { bucket: 'moult-state' } } });
});

afterEach(() => rmSync(folder, { recursive: true }));

function configure(terraform: object, resource: object = {}): void {
  writeFileSync(join(folder, 'cdk.tf.json'), JSON.stringify({ terraform, resource }));
}

/** Runs init and plan as every command does, and returns the Terraform commands that were started. */
async function planned(backend: readonly string[] = []): Promise<readonly string[]> {
  writeFileSync(join(folder, 'started'), '');
  const { signal } = new AbortController();
  const terraform = new Terraform({
    binary: join(folder, 'stand-in'),
    folder,
    log: join(folder, 'terraform.log'),
    env: {},
    backend,
    onMessage: () => undefined,
    signals: { leave: signal, stop: signal },
  });
  await terraform.init();
  await terraform.plan();
  return readFileSync(join(folder, 'started'), 'utf8').trim().split('\n');
}

test('a folder is initialised once, whatever is planned in it', async () => {
  expect(await planned()).toEqual(['init', 'plan']);
  configure({ backend: { s3: { bucket: 'moult-state' } } }, { aws_vpc: {} });
  expect(await planned()).toEqual(['plan']);
});

test.each([
  ['another backend', () => configure({ backend: { s3: { bucket: 'other-state' } } })],
  ['another provider lock', () => writeFileSync(join(folder, '.terraform.lock.hcl'), 'other')],
  [
    'a directory that was initialised by hand',
    () => writeFileSync(join(folder, '.terraform/terraform.tfstate'), '{}'),
  ],
])('it is initialised anew with %s', async (_, change) => {
  await planned();
  change();
  expect(await planned()).toEqual(['init', 'plan']);
});

test('it is initialised anew with other settings of the backend', async () => {
  await planned();
  expect(await planned(['use_path_style=true'])).toEqual(['init', 'plan']);
});

test('a removed provider is detected and installed again', async () => {
  await planned();
  rmSync(join(folder, '.terraform/providers'), { recursive: true });
  expect(await planned()).toEqual(['plan', 'init', 'plan']);
});
