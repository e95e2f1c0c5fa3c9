import { readdir, readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';

type Variables = Readonly<Record<string, string | undefined>>;

/** The program that runs as `terraform`. */
export type Program = 'OpenTofu' | 'Terraform';

/** The first of the user's CLI configuration files whose text matches. OpenTofu also reads Terraform's files. */
export async function findCliConfig(
  env: Variables,
  pattern: RegExp,
  program: Program,
): Promise<string | undefined> {
  for (const file of await listCliConfigs(env, program))
    if (pattern.test(await readFile(file, 'utf8').catch(() => ''))) return file;
  return undefined;
}

/** The files from which a program may read its CLI configuration. */
async function listCliConfigs(env: Variables, program: Program): Promise<readonly string[]> {
  const { TF_CLI_CONFIG_FILE: named = '', HOME: home = homedir() } = env;
  if (named !== '') return [named];
  const files = [join(home, '.terraformrc')];
  const folders = [join(home, '.terraform.d')];
  if (program === 'OpenTofu') {
    const tofu = join(env['XDG_CONFIG_HOME'] ?? join(home, '.config'), 'opentofu');
    files.push(join(home, '.tofurc'), join(tofu, 'tofurc'));
    folders.push(tofu);
  }
  for (const folder of folders) {
    const names = await readdir(folder).catch(() => []);
    files.push(...names.filter((name) => /\.tfrc(\.json)?$/.test(name)).map((name) => join(folder, name)));
  }
  return files;
}
