import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { LocalCloud } from '../cloud.js';
import { createMemoryHost } from '../machines/memory-host.js';
import type { StartOptions } from '../options.js';
import { openTerraform } from './terraform.js';

/** A host whose instances need no containers. */
export const inMemory: StartOptions['host'] = () => Promise.resolve(createMemoryHost());

/** A cloud and a Terraform working directory that targets it. */
export interface Fixture extends AsyncDisposable {
  readonly cloud: LocalCloud;
  /** Runs a command, which must succeed. */
  readonly done: (...args: string[]) => Promise<void>;
}

/** Starts a cloud, and opens Terraform with a configuration for it. */
export async function createFixture(
  host: StartOptions['host'],
  configure: (cloud: LocalCloud) => string,
): Promise<Fixture> {
  const registryDir = await mkdtemp(join(tmpdir(), 'local-cloud-terraform-'));
  const cloud = await LocalCloud.start({ registryDir, seed: 4, ...(host === undefined ? {} : { host }) });
  const terraform = await openTerraform(cloud, configure(cloud));
  return {
    cloud,
    done: async (...args) => {
      const { code, output } = await terraform(...args);
      expect(code, output).toBe(0);
    },
    async [Symbol.asyncDispose]() {
      await cloud[Symbol.asyncDispose]();
      await terraform[Symbol.asyncDispose]();
      await rm(registryDir, { recursive: true });
    },
  };
}
