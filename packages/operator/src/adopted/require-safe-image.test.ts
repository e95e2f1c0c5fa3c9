import type { Image } from '@moult/rolling-upgrade/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { adoptedAccount } from '../testing/adopted-account.js';
import { awsClients, named } from '../testing/aws-clients.js';
import { MemoryObjects } from '../testing/memory-objects.js';
import { checkImage } from './check-image.js';
import type { AdoptedCluster } from './cluster/record.js';
import { type ImageVerdict, readStoredVerdict } from './image-verdicts.js';
import { previewImageCheck, requireSafeImage } from './require-safe-image.js';
import * as trials from './trial.js';

const node = { instance: 'i-1', mount: { at: '/var/lib/etcd', type: 'xfs' } };
const cluster = { name: 'kv', unit: 'etcd', nodes: [node], login: {} } as unknown as AdoptedCluster;
const candidate = { cluster, image: { id: 'ami-1', name: 'new' } as Image };

/** A fake account whose IAM policy does not allow launching a trial instance. */
function withoutTrials(store = new MemoryObjects(), userData = 'YQ==') {
  const denied = named('UnauthorizedOperation', 'not allowed');
  const known: Record<string, object> = {
    DescribeInstanceAttributeCommand: { UserData: { Value: userData } },
  };
  const answers = new Proxy(known, { get: (target, name: string) => target[name] ?? denied });
  return { ...adoptedAccount(store), clients: awsClients(answers, store) };
}

async function remembering(kind: ImageVerdict['kind']): Promise<MemoryObjects> {
  const store = new MemoryObjects();
  await (await readStoredVerdict(withoutTrials(store), cluster, 'ami-1')).write({ kind, because: 'seen' });
  return store;
}

test.each([requireSafeImage, previewImageCheck])(
  '%o refuses an image that is known to be unsafe, with the lines to add',
  async (check) => {
    const refusal = check(withoutTrials(await remembering('unsafe')), candidate);
    await expect(refusal).rejects.toMatchObject({ exitCode: 4, reasons: ['image-starts-without-data'] });
    await expect(refusal).rejects.toThrow('ConditionPathIsMountPoint=/var/lib/etcd');
  },
);

test.each([requireSafeImage, previewImageCheck])('%o checks the unit of every role', async (check) => {
  const other = [
    { ...node, unit: 'arbiter', mount: { at: '/srv/arbiter' } },
  ] as unknown as AdoptedCluster['nodes'];
  const account = withoutTrials(await remembering('safe'));
  const stored = await readStoredVerdict(account, { ...cluster, nodes: other }, 'ami-1');
  expect(stored.verdict).toBeNull();
  await stored.write({ kind: 'unsafe', because: 'seen' });
  const mixed = { ...cluster, nodes: [...cluster.nodes, ...other] };
  await expect(check(account, { ...candidate, cluster: mixed })).rejects.toThrow(
    /arbiter\.service\.d.*RequiresMountsFor=\/srv\/arbiter/s,
  );
});

test('an image that is known to be safe needs no second trial', async () => {
  const account = withoutTrials(await remembering('safe'));
  await requireSafeImage(account, candidate);
  expect(account.lines).toEqual([expect.stringMatching(/^✓ ami-1/)]);
});

test('a verdict holds only for its image and its user data', async () => {
  const store = await remembering('safe');
  expect((await readStoredVerdict(withoutTrials(store), cluster, 'ami-2')).verdict).toBeNull();
  expect((await readStoredVerdict(withoutTrials(store, 'Yg=='), cluster, 'ami-1')).verdict).toBeNull();
});

const unchecked = { exitCode: 4, reasons: ['image-unchecked'] };

test('without the permissions for a trial the upgrade is refused, and nothing is remembered', async () => {
  const account = withoutTrials();
  const refusal = requireSafeImage(account, candidate);
  await expect(refusal).rejects.toMatchObject(unchecked);
  await expect(refusal).rejects.toThrow(/policy[^]*--accept-loss ami-1/);
  expect((await readStoredVerdict(account, cluster, 'ami-1')).verdict).toBeNull();
});

test.each([requireSafeImage, previewImageCheck])(
  '%o refuses a trial without a result, unless the operator names the image',
  async (check) => {
    const account = withoutTrials(await remembering('undecided'));
    await expect(check(account, { ...candidate, acceptedLosses: ['ami-2'] })).rejects.toMatchObject(
      unchecked,
    );
    await check(account, { ...candidate, acceptedLosses: ['ami-1'] });
    expect(account.lines).toEqual([expect.stringMatching(/^ {2}! +It is not known/)]);
  },
);

test('naming the image does not accept one that is known to be unsafe', async () => {
  const account = withoutTrials(await remembering('unsafe'));
  await expect(requireSafeImage(account, { ...candidate, acceptedLosses: ['ami-1'] })).rejects.toMatchObject({
    reasons: ['image-starts-without-data'],
  });
});

test('check-image does not pass if only the trial with data has a result', async () => {
  const account = withoutTrials();
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(trials, 'withTrialLease').mockImplementation((leased, _, work) => work(leased));
  vi.spyOn(trials, 'withTrial')
    .mockResolvedValueOnce({ kind: 'undecided', because: 'seen' })
    .mockResolvedValueOnce({ answer: { kind: 'done' }, wasReached: true });
  await expect(checkImage(account, { ...cluster, service: 'etcd' }, candidate.image)).rejects.toMatchObject(
    unchecked,
  );
});

test('a plan lists the carried files, and after a trial those of the image that they overwrite', async () => {
  const nodes = [{ ...node, files: ['/etc/a.pem', '/etc/etcd.env'] }] as unknown as AdoptedCluster['nodes'];
  const carrying = { ...candidate, cluster: { ...cluster, nodes } };
  const account = withoutTrials();
  await previewImageCheck(account, carrying);
  expect(account.lines).toContain('    /etc/a.pem');
  const { write } = await readStoredVerdict(account, cluster, 'ami-1');
  await write({ kind: 'safe', because: 'seen', overwritten: ['/etc/etcd.env'] });
  await previewImageCheck(account, carrying);
  expect(account.lines.slice(-2)).toEqual(['they overwrite these files of ami-1:', '    /etc/etcd.env']);
});
