import { consul } from '@moult/consul-probe/service';
import { consulLoopback } from '@moult/consul-probe/internal';
import type { ServiceImages } from '@moult/image-builder';
import { afterEach, expect, test, vi } from 'vitest';
import * as connections from '../../provisioned/rollout/open-run.js';
import { definedConsul } from '../../testing/defined-consul.js';
import { resolved } from '../../testing/definitions.js';
import { recordedSession } from '../../testing/recorded-session.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';
import { SimulatedReleases } from '../../testing/simulated-releases.js';
import { description } from '../../testing/test-session.js';
import * as protections from './missing-protections.js';

afterEach(() => vi.restoreAllMocks());

const runAs = '/usr/lib/moult/run-as';

/** The warnings for nodes with these answers, if the service's recipe has these files. Null is a failed login. */
function readWarnings(
  answers: Readonly<Record<string, string | null>>,
  recipe: readonly string[] = [runAs],
  isNew = false,
): Promise<readonly string[]> {
  const run = (node: string) =>
    answers[node] === null
      ? Promise.reject(new Error('timeout'))
      : Promise.resolve({ stdout: `${answers[node]}\n` });
  const opened = { reach: { run }, [Symbol.asyncDispose]: () => Promise.resolve() };
  vi.spyOn(connections, 'openObservedCluster').mockResolvedValue(opened as never);
  const images = {
    image: () => ({ installsUpdates: isNew, files: recipe.map((to) => ({ to })) }),
  } as unknown as ServiceImages;
  const base = definedConsul(resolved('1'), '.');
  const services = [{ name: 'consul', load: vi.fn(), images: () => Promise.resolve(images) }];
  // As for `status`, the cluster has neither a recipe nor a pin.
  const service = isNew ? consul : consulLoopback;
  const cluster = {
    ...base,
    service,
    images: null,
    pinned: null,
    invocation: { ...base.invocation, services },
  };
  const running = { stack: description, nodes: Object.keys(answers) };
  return protections.readMissingProtections(cluster, recordedSession().session, running);
}

test('nodes with the older scripts are named, and an unreachable one is not', async () => {
  expect(await readWarnings({ a: 'absent', b: 'present', c: null, d: 'absent' })).toEqual([
    expect.stringMatching(/^On a, d, .*become root/),
    expect.stringMatching(/build .*--refresh$/),
  ]);
});

test('each protection is judged by itself, and one of the service comes with its command', async () => {
  const answers = { a: 'absent\npresent\nabsent', b: 'present\nabsent\nabsent' };
  expect(await readWarnings(answers, ['/usr/lib/moult/deny-role'], true)).toEqual([
    expect.stringMatching(/^On a, .*IAM role/),
    expect.stringMatching(/^On b, .*security updates/),
    expect.stringMatching(
      /^On a, b, .*health check.*--name \/moult\/\S+\/server-registration --value deny --region \S+$/,
    ),
    expect.stringMatching(/build .*--refresh$/),
  ]);
});

test('nodes with a rebuilt image get no warning', async () => {
  expect(await readWarnings({ a: 'present' })).toEqual([]);
});

test('a service whose images were never affected gets no warning', async () => {
  expect(await readWarnings({ a: 'absent' }, [])).toEqual([]);
});

test('status prints the warning, and has it in its result', async () => {
  const operator = new SimulatedOperator();
  const read = vi.spyOn(protections, 'readMissingProtections').mockResolvedValue(['older scripts']);
  const { said, status } = await operator.run('status');
  expect(read.mock.calls[0]?.[2].nodes).toHaveLength(3);
  expect(said).toContain('warning: older scripts');
  expect(status).toMatchObject({
    cluster: { warnings: expect.arrayContaining(['older scripts']) as string[] },
  });
});

test('the status of a release prints the warnings too', async () => {
  const releases = new SimulatedReleases({
    seed: 1,
    nodes: 3,
    strategy: 'swap',
    needs: 'quorum',
    canDowngrade: true,
  });
  vi.spyOn(protections, 'readMissingReleaseProtections').mockResolvedValue(['older scripts']);
  expect(await releases.run('moult infra-v1 status')).toContain('warning: older scripts');
});

test("a release's nodes are checked for the protections of all images", async () => {
  const reach = { run: () => Promise.resolve({ stdout: 'absent\npresent\npresent\n' }) };
  const opened = { reach, [Symbol.asyncDispose]: () => Promise.resolve() };
  vi.spyOn(connections, 'openObservedCluster').mockResolvedValue(opened as never);
  const running = { stack: description, nodes: ['a'] };
  expect(await protections.readMissingReleaseProtections(recordedSession().session, running)).toEqual([
    expect.stringMatching(/^On a, .*IAM role/),
    expect.stringMatching(/^To protect these nodes, .*build.* && .*upgrade/),
  ]);
});
