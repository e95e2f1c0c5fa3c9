import type { Duplex } from 'node:stream';
import type { WorkloadConnection } from '@moult/service';
import { expect, test } from 'vitest';
import { access } from '../service/access.js';
import { createAccessContext } from '../test-support/access-context.js';
import { Cluster } from '../test-support/cluster.js';
import { connectTo } from '../test-support/connection.js';
import { password } from '../test-support/member.js';
import { workload } from './index.js';

const done = { kind: 'ok', result: null };
const within = (ms: number): AbortSignal => AbortSignal.timeout(ms);
const denied = (): Promise<never> => Promise.reject(new Error('only the operator may do this'));

test('an application writes and deletes with only its issued files, until they are revoked', async () => {
  await using cluster = await Cluster.start();
  await cluster.settled(2);
  const [primary, [standby]] = [await cluster.leader(), await cluster.followers()];
  const reach = connectTo(cluster);
  const ca = primary.spec.certificate.cert;
  const context = { ...createAccessContext({ ...reach, ca, password, stored: new Map() }), reach };
  const issued = await access.issue(context, { name: 'shop-1', prefix: null, days: 90 });
  if (issued.kind !== 'issued') throw new Error(issued.because);
  const streams: Duplex[] = [];
  const dial = async (node: string, port: number): Promise<Duplex> => {
    const stream = await (await reach.forward(node, port))();
    streams.push(stream);
    return stream;
  };
  const application = { credentials: issued.files, dial };
  const connection: WorkloadConnection = { ...reach, forward: denied, secrets: denied, application };
  const countOpen = (): number => streams.filter(({ destroyed }) => !destroyed).length;

  await workload.setUp?.(connection);
  await workload.setUp?.(connection);
  await expect.poll(countOpen).toBe(0);
  const target = workload.target(standby.spec.node, connection);
  const readOwn = () => target.get('a', 'own', within(5_000));
  expect(await target.put('a', '1', within(10_000))).toEqual(done);
  await expect.poll(readOwn, { timeout: 10_000 }).toMatchObject({ result: { value: '1' } });
  expect(await target.get('a', 'consistent', within(10_000))).toMatchObject({ result: { value: '1' } });
  expect(await target.delete('a', within(10_000))).toEqual(done);
  await expect.poll(readOwn, { timeout: 10_000 }).toMatchObject({ result: { value: null } });
  expect(await target.delete('a', within(10_000))).toEqual(done);

  // A primary that no standby follows may have been deposed, so it must not acknowledge that a key is absent.
  const senders = await primary.query('select pid from pg_stat_replication');
  const pids = senders.map((row) => String((row as { readonly pid: number }).pid)).join(' ');
  await primary.started.exec(['/bin/sh', '-c', `kill -STOP ${pids}`]);
  expect((await target.delete('a', within(1_000))).kind).toBe('unknown');
  await primary.started.exec(['/bin/sh', '-c', `kill -CONT ${pids}`]);

  await access.end(context, 'shop-1');
  expect((await target.put('b', '1', within(2_000))).kind).not.toBe('ok');
  await target.close?.();
  const revoked = workload.target(standby.spec.node, connection);
  expect(await revoked.put('b', '1', within(2_000))).toEqual({
    kind: 'failed',
    because: expect.stringContaining('password authentication failed') as string,
  });
  await revoked.close?.();
  await expect.poll(countOpen).toBe(0);
  expect((await revoked.put('b', '1', new AbortController().signal)).kind).toBe('failed');
}, 300_000);
