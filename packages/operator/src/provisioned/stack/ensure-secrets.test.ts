import { expect, test } from 'vitest';
import type { OperatorSecretsInput, Provisioning } from '@moult/service';
import { etcd as etcdDefinition } from '@moult/etcd-probe/service';
import { type ClusterSession, recordsOf } from '../session/cluster-session.js';
import { account, testSession, description, instances } from '../../testing/test-session.js';
import { requireProvisioning } from '../release/desired-deployment.js';
import { ensureSecrets, restoreSecrets } from './ensure-secrets.js';
import { writeSecretsNote } from '../../state/secrets-note.js';
import { admitStep } from '../../testing/run-commands.js';

/** A session without parameters, optionally denied the operator-only ones, and a log of the calls to the service. */
function sessionWith({
  isDenied,
  machines = [],
}: {
  readonly isDenied: boolean;
  readonly machines?: readonly object[];
}): {
  readonly session: ClusterSession;
  readonly parts: (OperatorSecretsInput | undefined)[];
} {
  const DescribeInstancesCommand = { Reservations: [{ Instances: machines }] };
  const { session } = testSession(account({ DescribeInstancesCommand }));
  const { ssm } = session.clients;
  ssm.send = (command: { readonly input: { readonly Path?: string } }): Promise<object> =>
    isDenied && command.input.Path?.endsWith('-access') === true
      ? Promise.reject(Object.assign(new Error('not authorized'), { name: 'AccessDeniedException' }))
      : Promise.resolve({ Parameters: [] });
  const parts: (OperatorSecretsInput | undefined)[] = [];
  const provisioning: Provisioning = {
    ...requireProvisioning(session.release),
    ensureSecrets: (...[, , , part]) => Promise.resolve(void parts.push(part)),
  };
  const service = { ...session.release.service, provisioning };
  const release = { ...session.release, service, access: 'tokens' } as const;
  return { session: { ...session, release }, parts };
}

// Safety rule: a secret added during a rotation would be lost with the next stage, or would restore an old value.
test('no operator-only secrets are added during a rotation', async () => {
  const { session, parts } = sessionWith({ isDenied: false });
  await ensureSecrets(admitStep(session), description);
  await writeSecretsNote(recordsOf(session), { edition: 1, stage: 'both-trusted', writing: null });
  await ensureSecrets(admitStep(session), description);
  expect(parts).toMatchObject([{ access: 'tokens' }, undefined]);
});

// Safety rule: a token that running servers use is never regenerated.
test('the service is told whether instances exist that use the stored secrets', async () => {
  for (const [machines, told] of [
    [instances, 'running'],
    [[], 'none'],
  ] as const) {
    const { session, parts } = sessionWith({ isDenied: false, machines });
    await ensureSecrets(admitStep(session), description);
    expect(parts).toMatchObject([{ machines: told }]);
  }
});

test('a cluster with authentication is not created by a caller that may not store its password', async () => {
  const { session, parts } = sessionWith({ isDenied: true });
  await expect(ensureSecrets(admitStep(session), description)).rejects.toThrow('You may not write below');
  expect(parts).toEqual([]);
});

/** An etcd cluster with these secrets and instances. */
function standing(names: readonly string[], machines: readonly object[]) {
  const DescribeInstancesCommand = { Reservations: [{ Instances: machines }] };
  const { session } = testSession(account({ DescribeInstancesCommand }));
  session.clients.ssm.send = (command: { readonly input: { readonly Path?: string } }): Promise<object> => {
    const { Path = '' } = command.input;
    const Parameters = Path.endsWith('-access') ? [] : names.map((name) => ({ Name: `${Path}/${name}` }));
    return Promise.resolve({ Parameters });
  };
  const asked: string[] = [];
  const service = {
    ...etcdDefinition,
    provisioning: {
      ...requireProvisioning({ service: etcdDefinition }),
      ensureSecrets: () => Promise.resolve(void asked.push('secrets')),
    },
  };
  return { session: { ...session, release: { ...session.release, service } }, asked };
}

// Safety rule: with regenerated secrets, the running members would reject the next instance.
test('missing secrets are generated only if no instance runs', async () => {
  const gone = standing([], instances);
  await expect(ensureSecrets(admitStep(gone.session), description)).rejects.toThrow(
    'All secrets below /moult/prod/etcd are missing, but running instances use them.',
  );
  expect(gone.asked).toEqual([]);
  const fresh = standing([], []);
  await ensureSecrets(admitStep(fresh.session), description);
  expect(fresh.asked).toEqual(['secrets']);
});

test('before an observation, secrets are restored only if one that it needs is missing', async () => {
  const whole = standing(['client-ca', 'operator', 'peer-ca'], instances);
  await restoreSecrets(admitStep(whole.session), description);
  expect(whole.asked).toEqual([]);
  const without = standing(['client-ca', 'peer-ca'], instances);
  await restoreSecrets(admitStep(without.session), description);
  expect(without.asked).toEqual(['secrets']);
});

test('secrets that one listing misses do not count as lost', async () => {
  const { session, parts } = sessionWith({ isDenied: false, machines: instances });
  let listings = 0;
  session.clients.ssm.send = (): Promise<object> =>
    Promise.resolve({ Parameters: (listings += 1) === 1 ? [] : [{ Name: 'any' }] });
  const provisioning = { ...requireProvisioning(session.release), operatorSecrets: ['operator'] };
  const release = { ...session.release, service: { ...session.release.service, provisioning } };
  await ensureSecrets(admitStep({ ...session, release }), description);
  expect([listings > 1, parts.length]).toEqual([true, 1]);
});
