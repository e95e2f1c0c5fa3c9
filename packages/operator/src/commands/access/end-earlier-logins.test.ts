import { expect, test } from 'vitest';
import { LoginCluster } from '../../testing/login-cluster.js';
import { newest } from '../../testing/recovery-setup.js';
import { manageAccess } from '../../testing/run-commands.js';
import { accessRequest } from './access-request.js';

/** `orders` has two logins, of which the backup has the first. */
async function createRotatingCluster(): Promise<LoginCluster> {
  const cluster = new LoginCluster();
  Object.assign(cluster.access.logins ?? {}, { areIndependent: true });
  await cluster.issue('billing');
  await cluster.issue('orders');
  await cluster.takeBackup();
  await cluster.issue('orders');
  return cluster;
}

function endEarlier({ session }: LoginCluster): Promise<unknown> {
  return manageAccess(session, { does: 'end-earlier', name: 'orders' }, newest.confirm);
}

test('a rotation keeps only the newest login, and a restore brings back no earlier one', async () => {
  const cluster = await createRotatingCluster();
  await endEarlier(cluster);
  expect((await cluster.describe()).valid).toEqual(['billing.1', 'orders.3']);
  await cluster.restore();
  expect(await cluster.describe()).toEqual({
    valid: ['billing.1'],
    listed: ['billing'],
    advised: ['issue orders --prefix orders'],
  });
});

test('a rotation is refused if the newest login is not in the data', async () => {
  const cluster = await createRotatingCluster();
  await cluster.restore();
  await expect(endEarlier(cluster)).rejects.toMatchObject({ reasons: ['access-refused'] });
  expect((await cluster.describe()).valid).toEqual(['billing.1', 'orders.2']);
});

test('--earlier is refused for a service whose logins depend on each other, and for other verbs', async () => {
  await expect(endEarlier(new LoginCluster())).rejects.toMatchObject({ reasons: ['not-supported'] });
  expect(() => accessRequest(['issue', 'orders'], { earlier: true })).toThrow('--earlier');
});

test("a revocation stops if the operator declines the service's question", async () => {
  const cluster = await createRotatingCluster();
  const end = cluster.access.end.bind(cluster.access);
  cluster.access.end = async (context, name) => {
    await context.requireConfirmation?.('End it?');
    return end(context, name);
  };
  const declined = manageAccess(cluster.session, { does: 'end', name: 'billing' }, () =>
    Promise.resolve(false),
  );
  await expect(declined).rejects.toThrow(Error);
  expect((await cluster.describe()).valid).toContain('billing.1');
});
