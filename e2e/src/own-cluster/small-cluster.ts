import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { createBuildSubnet, type Laboratory, takeBlock } from '@moult/laboratory';
import { expect } from 'vitest';
import type { TeamFolder } from './team-folder.js';

/** The versions that Debian, conda-forge or Maven Central has, so that the tests need no publisher's download. */
export const packagedVersions: Readonly<Record<string, string>> = {
  cassandra: '5.0.9',
  consul: '1.8.7',
  etcd: '3.5.30',
  mongodb: '8.0.23',
  postgres: '17.12',
};

/** The service of a small cluster, and what differs from the defaults. */
export interface SmallService {
  readonly name: string;
  readonly version?: string;
  readonly settings?: object | undefined;
  readonly image?: object;
  readonly volumeGiB?: number;
}

/** The environment variables that point Moult to the Terraform binary and configuration that the bootstrap script found. */
export function terraformVariables(): Record<string, string> {
  const found = Object.entries(process.env).filter(([name]) => /^MOULT_(TERRAFORM|TF_)/.test(name));
  return Object.fromEntries(found.map(([name, value = '']) => [name, value]));
}

/** Defines a small cluster of a service for these environments, builds its image, and creates `dev`. */
export async function createSmallCluster(
  team: TeamFolder,
  lab: Laboratory,
  service: SmallService | string,
  others: readonly string[] = [],
): Promise<void> {
  await defineSmallCluster(team, lab, service, others);
  await team.moult('apply dev --yes');
}

/** Defines a small cluster of a service for `dev` and these environments, and builds its image. */
export async function defineSmallCluster(
  team: TeamFolder,
  lab: Laboratory,
  service: SmallService | string,
  others: readonly string[] = [],
): Promise<void> {
  const { name, image, volumeGiB, ...rest }: SmallService =
    typeof service === 'string' ? { name: service } : service;
  team.variables = { ...lab.env('dev'), ...terraformVariables(), MOULT_HOME: '' };
  const environments: Record<string, object> = {};
  for (const environment of ['dev', ...others])
    environments[environment] = { network: { cidr: `10.${String(await takeBlock(64, 26))}.0.0/16` } };
  const isCassandra = name === 'cassandra';
  // A container sees the host's memory, of which each node would take half.
  if (isCassandra) await team.write('jvm.options', '-Xmx768m\n');
  const bakeMs = isCassandra ? 25_000 : 10_000;
  const definition = {
    name,
    service: { name, version: packagedVersions[name], ...rest },
    image,
    ...(isCassandra && { image: { files: [{ from: 'jvm.options', to: '/etc/cassandra/jvm.options' }] } }),
    volume: { sizeGiB: volumeGiB ?? (name === 'postgres' ? 2 : 1) },
    rollout: { bakeMs, canaryBakeMs: bakeMs, pollMs: isCassandra ? 1_000 : 500 },
    environments,
  };
  const source = `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(definition)});\n`;
  await team.write('moult.config.ts', source);
  await team.moult(`build --subnet ${await createBuildSubnet(lab.clients.ec2)}`);
}

/**
 * Reads a guide from docs/guides. The returned function asserts that the guide contains a command, and adapts that command to the
 * environment `dev`.
 */
export async function commandsOf(guide: string): Promise<(command: string) => string> {
  const text = await readFile(resolve(import.meta.dirname, '../../../docs/guides', guide), 'utf8');
  return (command) => {
    expect(text).toContain(`npx moult ${command}`);
    return command.replace('prod', 'dev');
  };
}
