import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { listServices } from '@moult/cli/internal';
import {
  type DefinedCluster,
  resolveDefinedCluster,
  loadClusters,
  selectCluster,
} from '@moult/operator/internal';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import { toolEnvironment } from '../cloud/started-with.js';

/** A temporary folder with a user's project files, which is removed when the test ends. */
export class ProjectFolder {
  readonly root: string;
  /** The folder of `moult.config.ts`. */
  readonly folder: string;

  private constructor(root: string, inner: string) {
    this.root = root;
    this.folder = join(root, inner);
  }

  static async create(inner = '.'): Promise<ProjectFolder> {
    const root = await mkdtemp(join(tmpdir(), 'moult-project-'));
    onTestFinished(() => rm(root, { recursive: true }));
    return new ProjectFolder(root, inner);
  }

  async write(name: string, text: string): Promise<void> {
    const path = join(this.folder, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, text);
  }

  /** Defines the cluster `orders`. `more` is source text of further keys, which replace the defaults. */
  define(version: string, more = '', imports = ''): Promise<void> {
    const keys = `name: 'orders', service: { name: 'etcd', version: '${version}' }, environments: { prod: {} }`;
    return this.write(
      'moult.config.ts',
      `import { defineCluster } from '@moult/moult';\n${imports}\nexport default defineCluster({ ...{ ${keys} }, ${more} });\n`,
    );
  }

  async git(...args: readonly string[]): Promise<string> {
    const user = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
    const options = { cwd: this.root, env: toolEnvironment(process.env), extendEnv: false };
    return (await execa('git', [...user, ...args], options)).stdout;
  }

  /** Commits everything, in a new repository if there is none, and returns the abbreviated id. */
  async commit(): Promise<string> {
    await this.git('init', '--quiet');
    await this.git('add', '--all');
    await this.git('commit', '--quiet', '--message', 'change');
    return (await this.git('rev-parse', 'HEAD')).slice(0, 12);
  }

  async cluster(environment: string | null = null): Promise<DefinedCluster> {
    const { folder } = this;
    const invocation = { args: [], options: {}, environment: {}, services: listServices(folder), folder };
    return resolveDefinedCluster(invocation, selectCluster(await loadClusters(folder), {}), environment);
  }
}
