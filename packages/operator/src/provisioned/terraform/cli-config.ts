import { readdir, readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';

type Variables = Readonly<Record<string, string | undefined>>;

/** The first of the user's CLI configuration files whose text matches. */
export async function findCliConfig(env: Variables, pattern: RegExp): Promise<string | undefined> {
  for (const file of await listCliConfigs(env))
    if (pattern.test(await readFile(file, 'utf8').catch(() => ''))) return file;
  return undefined;
}

/** The files from which Terraform or OpenTofu may read its CLI configuration. */
async function listCliConfigs(env: Variables): Promise<readonly string[]> {
  const { TF_CLI_CONFIG_FILE: named = '', HOME: home = homedir() } = env;
  if (named !== '') return [named];
  const tofu = join(env['XDG_CONFIG_HOME'] ?? join(home, '.config'), 'opentofu');
  const files = [join(home, '.terraformrc'), join(home, '.tofurc'), join(tofu, 'tofurc')];
  for (const folder of [join(home, '.terraform.d'), tofu]) {
    const names = await readdir(folder).catch(() => []);
    files.push(...names.filter((name) => /\.tfrc(\.json)?$/.test(name)).map((name) => join(folder, name)));
  }
  return files;
}
