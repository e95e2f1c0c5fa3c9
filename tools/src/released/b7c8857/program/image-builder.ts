import {
  build,
  type BuildEvent,
  BuildRefused,
  type BuildSettings,
  changeStatus,
  checkDefinition,
  decidePrune,
  defineImage,
  definitionDigest,
  listImages,
  loadDefinition,
  mayBecome,
  ownerText,
  parseOwner,
  parseStatus,
  prune,
  tagKeys,
  thisProcess,
} from '@moult/image-builder';

const sha256 = 'a'.repeat(64);

/** A definition that uses every supported field. */
const definition = defineImage({
  name: 'kv',
  version: 'v1',
  base: { name: 'debian-12-amd64-*', owners: ['136693071363'] },
  instanceType: 't3.small',
  user: 'admin',
  parameters: { color: 'blue' },
  secrets: ['TOKEN'],
  sources: [
    {
      name: 'kv',
      variants: [
        { kind: 'url', version: '1.0.0', url: 'https://example.com/kv.zip', sha256 },
        {
          kind: 'debian',
          version: '1.0.0',
          suite: 'bookworm',
          package: 'kv',
          packageVersion: '1.0.0-1',
          architecture: 'amd64',
          sha256,
        },
      ],
    },
  ],
  tests: [{ script: 'test.sh' }],
  provision: [{ script: 'provision.sh' }],
  files: [{ from: 'kv.conf', to: '/etc/kv.conf', mode: 0o600 }],
  testUserData: '#!/bin/sh\n',
});

/** Builds, promotes and prunes images. It is only compiled, never run. */
export async function bake(ec2: BuildSettings['ec2'], folder: string): Promise<string> {
  const watch = (event: BuildEvent): void => {
    if (event.kind === 'step-failed')
      throw new BuildRefused('provisioning', `${event.step}: ${event.message}`);
  };
  const loaded = await loadDefinition(folder, { color: 'red' });
  const built = await build(loaded, {
    ec2,
    watch,
    mode: 'publish',
    cacheDir: 'cache',
    logDir: 'log',
    subnetId: 'subnet-0a',
    keepOnFailure: false,
    sourceKind: 'debian',
    environment: process.env,
    owner: thisProcess(),
    now: () => new Date(0),
  });
  const [image] = await listImages(ec2, { name: 'kv', status: 'tested' });
  if (image !== undefined) await changeStatus(ec2, image.imageId, 'released');
  const { images } = await prune(ec2, { keep: 3, dryRun: true });
  return `${built.imageId} ${built.digest} ${definitionDigest(loaded)} ${built.sources.map(({ from }) => from).join()} ${String(images.length)}`;
}

export async function results(): Promise<unknown> {
  const owner = thisProcess();
  const image = { imageId: 'ami-0a', name: 'kv', version: 'v1', status: 'tested', digest: 'd' } as const;
  const seen = { ...image, created: '2026-01-01T00:00:00Z', sources: '', state: 'available' };
  const place = { file: 'image.ts', folder: import.meta.dirname };
  const refused = await checkDefinition({ name: 'kv' }, place).catch((error: unknown) => error);
  const withoutFiles = await checkDefinition(definition, place).catch((error: unknown) => error);
  return {
    owner: JSON.stringify(parseOwner(ownerText(owner))) === JSON.stringify(owner),
    status: [parseStatus('released'), mayBecome('tested', 'released'), mayBecome('revoked', 'released')],
    prune: decidePrune([seen], { inUse: new Set(), keep: 1 }).map(({ verdict }) => verdict),
    refused: refused instanceof BuildRefused ? refused.kind : refused,
    withoutFiles: withoutFiles instanceof BuildRefused ? withoutFiles.kind : withoutFiles,
    tags: tagKeys,
  };
}
