import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shippedDescriptions } from '@moult/described-service/internal/files';
import type { ImageDefinitionInput } from '@moult/image-builder';
import { parse } from 'yaml';
import { z } from 'zod';

const pinnedJars = z.object({ maven: z.object({ file: z.string() }), sha256: z.string() });
const description = z.object({ create: z.object({ versions: z.record(z.string(), z.unknown()) }) });

/** Defines a Kafka image from the jars on Maven Central that the shipped description pins for a release. */
export function defineKafkaImage(version: string, release: string): ImageDefinitionInput {
  const path = shippedDescriptions().find(({ name }) => name === 'kafka')?.path ?? '';
  const { versions } = description.parse(parse(readFileSync(path, 'utf8'))).create;
  const { maven, sha256 } = pinnedJars.parse(versions[release]);
  const lines = readFileSync(join(path, '..', maven.file), 'utf8').matchAll(/^(\w{64}) +(\S+)/gm);
  const artifacts = Object.fromEntries([...lines].map(([, checksum = '', id = '']) => [id, checksum]));
  return {
    name: 'own-kafka',
    version,
    base: { name: 'debian-12-amd64-*', owners: ['136693071363', 'amazon'] },
    sources: [{ name: 'kafka', variants: [{ kind: 'maven', version: release, sha256, artifacts }] }],
    provision: [{ script: '../provision.sh' }],
    tests: [{ script: '../test.sh' }],
  };
}
