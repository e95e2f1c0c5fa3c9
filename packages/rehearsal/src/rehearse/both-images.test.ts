import { setImmediate } from 'node:timers/promises';
import type { Clients } from '@moult/aws/internal';
import { BuildRefused } from '@moult/image-builder';
import { type BuildResult, type LoadedDefinition, Waits } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';
import type { BuildParts } from '../cloud/images.js';
import type { RehearsalCloud } from '../cloud/rehearsal-cloud.js';
import type { RehearsedService } from '../rehearsed-service.js';
import { badImage } from '../scenario/bad-image.js';
import type { Scenario } from '../scenario/scenario.js';
import { plainUpgrade } from '../scenario/upgrade.js';
import { loadRehearsal } from '../service/rehearsals.js';
import { provideBothImages, type BothImages } from './both-images.js';

const consul = await loadRehearsal('consul');
const consulOs = await loadRehearsal('consul-os');

/** A fake image builder that records its requests and the printed lines. */
class Builder {
  readonly said: string[] = [];
  readonly details: string[] = [];
  readonly order: string[] = [];
  /** The Consul version of images v1 and v2. */
  released = '1.8.7';
  /** The error for any image with another Consul version. */
  olderFails: Error | null = null;
  freeBytes = 2 ** 40;
  /** The image whose build ends last. */
  slow = '';
  account: RehearsalCloud['account'] = null;

  run(
    scenario: Scenario = plainUpgrade,
    service: RehearsedService = consul,
    onStartingImage: () => void = () => undefined,
  ): Promise<BothImages> {
    const show = {
      say: (line: string) => void this.said.push(line),
      detail: (line: string) => void this.details.push(line),
      waits: new Waits(() => 0),
    };
    return provideBothImages(
      {
        service,
        scenario,
        show,
        request: { subnet: 'subnet-1' },
        onStartingImage,
        interrupts: { first: new AbortController().signal },
      },
      { clients: {} as Clients, account: this.account },
      { provideImage: (loaded, parts) => this.#provide(loaded, parts), freeBytes: () => this.freeBytes },
    );
  }

  async #provide({ definition }: LoadedDefinition, { watch, onSources }: BuildParts): Promise<BuildResult> {
    const { name, version } = definition;
    this.order.push(`start ${version}`);
    const variants = definition.sources.flatMap((source) => source.variants);
    const variant = variants.find((one) => one.version === this.released) ?? variants[0];
    if (variant === undefined) throw new Error(`${version} has no source`);
    if (variant.version !== this.released && this.olderFails !== null) {
      watch(version, { kind: 'step-failed', step: 'a step', ms: 1, message: this.olderFails.message });
      throw this.olderFails;
    }
    if (variant.kind === 'debian') watch(version, { kind: 'note', topic: 'fallback', text: 'using Debian' });
    watch(version, { kind: 'step-done', step: 'obtain sources', ms: 1 });
    const sources = [{ ...variant, name, from: variant.kind === 'url' ? variant.url : 'a package' }];
    onSources?.(sources);
    await setImmediate();
    if (version === this.slow) await setImmediate();
    this.order.push(`end ${version}`);
    const base = { imageId: 'ami-0', name: definition.base.name };
    const rest = { digest: '', base, tests: [], steps: [], seconds: 0, log: '' };
    return { outcome: 'found', status: 'tested', imageId: `ami-${version}`, name, version, sources, ...rest };
  }
}

test.each([
  ['1.8.7', '1.7.3'],
  ['1.10.1', '1.9.17'],
])('a target with Consul %s is rehearsed from %s, a step that Consul allows', async (target, older) => {
  const builder = new Builder();
  builder.released = target;
  const { from, to, startRelease } = await builder.run();
  expect([from, to].map(({ sources }) => sources[0]?.version)).toEqual([older, target]);
  expect(startRelease).toEqual({ ...consul.from, image: { name: 'consul', version: from.version } });
  const rules = consul.to.service.rules({ members: [], guard: { kind: 'unread' }, unsafe: [] }, target);
  expect(rules.versionPath(older, target, []).kind).toBe('allowed');
});

test('one line per image and the fallback are shown; steps are details', async () => {
  const builder = new Builder();
  await builder.run();
  expect(builder.said.toSorted()).toEqual([
    'image consul v1-consul-1.7.3 found: ami-v1-consul-1.7.3, consul 1.7.3 from conda-forge',
    'image consul v2 found: ami-v2, consul 1.8.7 from Debian',
    'using Debian',
  ]);
  expect(builder.details).toContainEqual(expect.stringContaining('image v2: obtain sources'));
});

test.each([
  ['a scenario that rolls back', badImage, consul],
  ['--service consul-os', plainUpgrade, consulOs],
])('%s starts from the released v1', async (_, scenario, service) => {
  const { from, startRelease } = await new Builder().run(scenario, service);
  expect(from).toMatchObject({ version: 'v1', base: { name: 'debian-11-amd64-*' } });
  expect(startRelease).toEqual(consul.from);
});

test('without the older Consul the rehearsal still starts on Debian 12, and says so in one line', async () => {
  const builder = new Builder();
  builder.olderFails = new BuildRefused('source', 'getaddrinfo ENOTFOUND');
  const { from, startRelease } = await builder.run();
  expect(from.base.name).toBe('debian-12-amd64-*');
  expect(startRelease.image.version).toBe('v1-consul-1.8.7');
  expect(builder.said.filter((line) => !line.startsWith('image consul '))).toEqual([
    'using Debian',
    'consul: cannot obtain or verify 1.7.3 from conda-forge (needs micromamba), so the nodes are replaced without a version change',
  ]);
  expect(builder.details).toContainEqual(expect.stringContaining('ENOTFOUND'));
});

test('an older image that fails its tests ends the rehearsal', async () => {
  const builder = new Builder();
  builder.olderFails = new BuildRefused('image-test', 'Consul does not start');
  await expect(builder.run()).rejects.toBe(builder.olderFails);
});

test.each([
  ['side by side with enough memory', 2 ** 40, 'start v1-consul-1.7.3'],
  ['one after the other with little memory', 0, 'end v2'],
])('the images are built %s', async (_, freeBytes, second) => {
  const builder = new Builder();
  builder.freeBytes = freeBytes;
  await builder.run();
  expect(builder.order.slice(0, 2)).toEqual(['start v2', second]);
});

test('the starting image is announced before the target is built, but only locally and with enough memory', async () => {
  const announce = async (
    freeBytes: number,
    account: Builder['account'] = null,
  ): Promise<readonly string[]> => {
    const builder = new Builder();
    builder.freeBytes = freeBytes;
    builder.account = account;
    builder.slow = 'v2';
    await builder.run(plainUpgrade, consul, () => builder.order.push('announced'));
    return builder.order;
  };
  expect((await announce(2 ** 40)).slice(-2)).toEqual(['announced', 'end v2']);
  expect(await announce(2 ** 40, {} as Builder['account'])).not.toContain('announced');
  expect(await announce(5 * 2 ** 30)).not.toContain('announced');
});
