import { EC2Client } from '@aws-sdk/client-ec2';
import type { LocalCloud } from '@moult/local-cloud';
import type { Fault } from '@moult/local-cloud/internal';
import { expect, test } from 'vitest';
import { faultsSince, hitCheck, machinesCheck } from './api-faults.js';
import { staleCheck, watchStale } from './stale-watch.js';

const fault: Fault = { kind: 'capacity', name: 'no-capacity', count: 3 };

const withHits = (hits: number): Pick<LocalCloud, 'faults'> => {
  const list = () => [{ name: 'no-capacity', fault, matched: 3, hits, holding: [] }];
  return { faults: { list } as unknown as LocalCloud['faults'] };
};

test('a fault that never occurred or does not exist leaves the check undecided', () => {
  expect(hitCheck(withHits(2), fault)).toMatchObject({
    held: 'yes',
    evidence: '2 of 3 matching calls were affected',
  });
  expect(hitCheck(withHits(0), fault).held).toBe('undecided');
  expect(hitCheck(withHits(2), { ...fault, name: 'another' }).held).toBe('undecided');
});

const running = (...vpcs: readonly string[]): Pick<LocalCloud, 'machines'> => ({
  machines: () => vpcs.map((vpcId) => ({ vpcId })) as unknown as ReturnType<LocalCloud['machines']>,
});

test('a wrong number of instances fails, and those of another VPC are not counted', () => {
  const description = { vpcId: 'vpc-1', nodes: [{}, {}] } as unknown as Parameters<
    typeof machinesCheck
  >[0]['description'];
  const check = (...vpcs: readonly string[]): string =>
    machinesCheck({ description, service: {} }, running(...vpcs)).held;
  expect(check('vpc-1', 'vpc-1', 'vpc-of-others')).toBe('yes');
  expect(check('vpc-1', 'vpc-1', 'vpc-1')).toBe('no');
  expect(check('vpc-1')).toBe('no');
  const withClients = { description, service: { admit: () => Promise.resolve({}) } };
  expect(machinesCheck(withClients, running('vpc-1', 'vpc-1', 'vpc-1')).held).toBe('yes');
});

test('faults beyond the timeline’s limit are summarized as a count', () => {
  const time = new Date(5_000).toISOString();
  const events = (many: number): Pick<LocalCloud, 'faults'> => ({
    faults: {
      events: () =>
        Array.from({ length: many }, () => ({ time, fault: 'lost', kind: 'error', what: 'ec2:X' })),
    } as unknown as LocalCloud['faults'],
  });
  expect(faultsSince(events(40), 0)).toHaveLength(40);
  const marks = faultsSince(events(43), 0);
  expect(marks).toHaveLength(41);
  expect(marks.at(-1)?.says).toBe('and 3 more that are not shown');
  expect(faultsSince(events(43), 6_000)).toEqual([]);
});

test('stale responses are counted, and without any the check is undecided', async () => {
  const cloud = {
    machines: () =>
      [{ instanceId: 'i-1', state: 'running' }] as unknown as ReturnType<LocalCloud['machines']>,
  };
  const asked = async (State: string): Promise<string> => {
    const over = new AbortController();
    const answer = { Reservations: [{ Instances: [{ InstanceId: 'i-1', State: { Name: State } }] }] };
    const ec2 = new EC2Client({ region: 'nowhere' });
    ec2.send = () => {
      over.abort();
      return Promise.resolve(answer);
    };
    return staleCheck(await watchStale(cloud, ec2, over.signal)).held;
  };
  expect(await asked('pending')).toBe('yes');
  expect(await asked('running')).toBe('undecided');
});
