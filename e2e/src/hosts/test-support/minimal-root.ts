import { existsSync } from 'node:fs';
import { cp, mkdtemp, realpath, rm, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { workspace } from '@moult/rehearsal';
import { findOnPath } from '@moult/rehearsal/bootstrap';
import { execa } from 'execa';

/** A minimal Debian with only Node.js, npm and git. `/srv/moult.git` has the last commit of this checkout. Disposal deletes it. */
export interface MinimalRoot extends AsyncDisposable {
  readonly path: string;
  /** Runs a shell script as root, and returns its output. Throws if it fails. */
  run(script: string, input?: string): Promise<string>;
}

/** The variables with which this host reaches its package sources. */
const packageSettings = /^((HTTPS?|NO)_PROXY|PIP_INDEX_URL|NPM_CONFIG_REGISTRY)$/i;
const caVariables = ['NODE_EXTRA_CA_CERTS', 'PIP_CERT', 'SSL_CERT_FILE', 'CURL_CA_BUNDLE'];
const caBundle = '/etc/host-ca-bundle.crt';

/** Creates the root file system. It gets this host's CA and package settings and, in case HashiCorp is unreachable, its `micromamba`. */
export async function createMinimalRoot(suite: string): Promise<MinimalRoot> {
  // /tmp may be a small tmpfs that ignores setuid bits.
  const path = await mkdtemp('/var/tmp/moult-minimal-');
  const remove = (): Promise<void> => rm(path, { recursive: true, force: true });
  try {
    await execa('mmdebstrap', ['--variant=minbase', '--include=git,libatomic1', suite, path]);
    await copyHostFiles(path);
    await execa('git', ['clone', '--bare', '--no-hardlinks', workspace, join(path, 'srv/moult.git')]);
  } catch (error) {
    await remove();
    throw error;
  }
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => packageSettings.test(name))),
    ...Object.fromEntries(caVariables.map((name) => [name, caBundle])),
    HOME: '/root',
    PATH: '/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  };
  const enter = ['--mount', 'sh', join(import.meta.dirname, 'enter-minimal-root.sh'), path];
  const run = async (script: string, input = ''): Promise<string> => {
    const options = { env, extendEnv: false, input, all: true } as const;
    return (await execa('unshare', [...enter, 'sh', '-ec', script], options)).all;
  };
  return { path, run, [Symbol.asyncDispose]: remove };
}

async function copyHostFiles(root: string): Promise<void> {
  const npm = await realpath((await findOnPath(process, 'npm')) ?? 'npm');
  const sources = {
    // Debian 12's own Node.js is too old.
    '/usr/local/bin/node': process.execPath,
    '/usr/local/lib/node_modules/npm': dirname(dirname(npm)),
    '/usr/local/bin/micromamba': await findOnPath(process, 'micromamba'),
    '/usr/local/share/ca-certificates': '/usr/local/share/ca-certificates',
    '/etc/hosts': '/etc/hosts',
    [caBundle]: '/etc/ssl/certs/ca-certificates.crt',
  };
  for (const [target, source = ''] of Object.entries(sources))
    if (existsSync(source)) await cp(source, join(root, target), { recursive: true, dereference: true });
  await symlink('../lib/node_modules/npm/bin/npm-cli.js', join(root, 'usr/local/bin/npm'));
}
