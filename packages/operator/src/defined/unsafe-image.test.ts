import type { ServiceImages } from '@moult/image-builder';
import { afterEach, expect, test, vi } from 'vitest';
import * as connections from '../provisioned/rollout/open-run.js';
import { definedConsul } from '../testing/defined-consul.js';
import { resolved } from '../testing/definitions.js';
import { recordedSession } from '../testing/recorded-session.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { description } from '../testing/test-session.js';
import * as unsafeImage from './unsafe-image.js';

afterEach(() => vi.restoreAllMocks());

const runAs = '/usr/lib/moult/run-as';

/** The warnings for nodes with these answers, if the service's recipe and the pinned image have these files. Null is a failed login. */
function readWarnings(
  answers: Readonly<Record<string, string | null>>,
  { recipe = [runAs], pin = [] }: { readonly recipe?: string[]; readonly pin?: string[] } = {},
): Promise<readonly string[]> {
  const run = (node: string) =>
    answers[node] === null
      ? Promise.reject(new Error('timeout'))
      : Promise.resolve({ stdout: `${answers[node]}\n` });
  const opened = { reach: { run }, [Symbol.asyncDispose]: () => Promise.resolve() };
  vi.spyOn(connections, 'openObservedCluster').mockResolvedValue(opened as never);
  const images = { image: () => ({ files: recipe.map((to) => ({ to })) }) } as unknown as ServiceImages;
  const base = definedConsul(resolved('1'), '.');
  const guestScripts = Object.fromEntries(pin.map((path) => [path, 'checksum']));
  const cluster = { ...base, images, pinned: base.pinned && { ...base.pinned, guestScripts } };
  const running = { stack: description, nodes: Object.keys(answers) };
  return unsafeImage.readUnsafeImageWarnings(cluster, recordedSession().session, running);
}

test('nodes with the older scripts are named, and an unreachable one is not', async () => {
  expect(await readWarnings({ a: 'absent', b: 'present', c: null, d: 'absent' })).toEqual([
    expect.stringMatching(/^On a, d, .*become root.*build .*--refresh/),
  ]);
});

test('a refreshed pin changes the advice, but the warning stays until the nodes run it', async () => {
  expect(await readWarnings({ a: 'absent' }, { pin: [runAs] })).toEqual([
    expect.stringMatching(/^On a, .*pinned image is fixed.* apply/),
  ]);
  expect(await readWarnings({ a: 'present' })).toEqual([]);
});

test('a service whose images were never affected gets no warning', async () => {
  expect(await readWarnings({ a: 'absent' }, { recipe: [] })).toEqual([]);
});

test('status prints the warning, and has it in its result', async () => {
  const operator = new SimulatedOperator();
  const read = vi.spyOn(unsafeImage, 'readUnsafeImageWarnings').mockResolvedValue(['older scripts']);
  const { said, status } = await operator.run('status');
  expect(read.mock.calls[0]?.[2].nodes).toHaveLength(3);
  expect(said).toContain('warning: older scripts');
  expect(status).toMatchObject({
    cluster: { warnings: expect.arrayContaining(['older scripts']) as string[] },
  });
});
