import { expect, test } from 'vitest';
import { consulLoopback } from '@moult/consul-probe/internal';
import { requireCapability, type SharedSecretAnswer } from '@moult/service';
import { writeSecretsNote } from '../../state/secrets-note.js';
import { account, description, instances, testSession } from '../../testing/test-session.js';
import { finishCreation } from './finish-creation.js';
import { restoreSharedSecret } from './restore-shared-secret.js';
import { checkUpgrade } from '../../testing/check-upgrade.js';
import { recordsOf } from '../session/cluster-session.js';
import { admitStep } from '../../testing/run-commands.js';

const name = '/moult/prod/consul/gossip-key';

interface Command {
  readonly input: { readonly Name?: string; readonly Value?: string; readonly Overwrite?: boolean };
}

/** A Consul cluster with this gossip key in SSM and these instances, whose servers report `answer` as their key. */
function standing(key: string | null, machines: readonly object[], answer: SharedSecretAnswer) {
  const DescribeInstancesCommand = { Reservations: [{ Instances: machines }] };
  const { session, said } = testSession(account({ DescribeInstancesCommand }));
  const stored = new Map(key === null ? [] : [[name, key]]);
  session.clients.ssm.send = ({ input: { Name = '', Value, Overwrite } }: Command): Promise<object> => {
    if (Value !== undefined) {
      if (Overwrite !== true && stored.has(Name))
        return Promise.reject(Object.assign(new Error('it exists'), { name: 'ParameterAlreadyExists' }));
      stored.set(Name, Value);
    }
    return Promise.resolve({ Parameters: [...stored].map(([Name, Value]) => ({ Name, Value })) });
  };
  const asked: string[] = [];
  const sharedSecret = {
    name: 'gossip-key',
    byHand: 'consul keyring -list',
    ask: () => {
      asked.push('key');
      return Promise.resolve(answer);
    },
  };
  const service = {
    ...consulLoopback,
    provisioning: { ...requireCapability(consulLoopback, 'provisioning'), sharedSecret },
  };
  return { session: { ...session, release: { ...session.release, service } }, stored, said, asked };
}

const told = { kind: 'told', value: 'b2xk' } as const;
const secretUnavailable = { kind: 'not-told', because: 'servers have 2 keys' } as const;

// Safety rule: with a new key, the running servers would reject the next instance.
test('a lost gossip key is restored from the servers', async () => {
  const { session, stored, said } = standing(null, instances, told);
  await restoreSharedSecret(admitStep(session), description);
  expect([...stored]).toEqual([[name, 'b2xk']]);
  expect(said.join()).toContain(`${name} was missing`);
  expect(said.join()).not.toContain('b2xk');
});

test('if no server reports the key, nothing is changed, and the command to store it is printed', async () => {
  const { session, stored } = standing(null, instances, secretUnavailable);
  await expect(restoreSharedSecret(admitStep(session), description)).rejects.toMatchObject({
    exitCode: 4,
    message: expect.stringContaining(
      'it cannot be read from the running machines that use it (servers have 2 keys)',
    ) as string,
    next: `aws ssm put-parameter --type SecureString --name ${name} --value file://gossip-key --region ${session.config.region}`,
  });
  expect([...stored]).toEqual([]);
});

// Safety rule: servers keep their key with their data, so they would reject a key that was generated later.
test('a stored gossip key that servers do not use is replaced by theirs', async () => {
  const { session, stored, said } = standing('bmV3', instances, told);
  await restoreSharedSecret(admitStep(session), description);
  expect([...stored]).toEqual([[name, 'b2xk']]);
  expect(said).toEqual([expect.stringContaining(`${name} was not the one that members use`)]);
  expect(said.join()).not.toMatch(/b2xk|bmV3/);
});

test('a key that was generated for a cluster without instances is compared when the creation finishes', async () => {
  const { session, stored } = standing('bmV3', instances, told);
  // Throwing from the first message stops the creation, because its remaining steps need instances.
  const say = (line: string) => {
    throw new Error(line);
  };
  await expect(finishCreation(admitStep({ ...session, say }), description)).rejects.toThrow('was restored');
  expect([...stored]).toEqual([[name, 'b2xk']]);
});

test('nothing is stored if servers use the key or do not report it, or if no instance runs', async () => {
  for (const [key, machines, answer] of [
    ['b2xk', instances, told],
    ['bmV3', instances, secretUnavailable],
    [null, [], told],
  ] as const) {
    const { session, stored, said } = standing(key, machines, answer);
    await restoreSharedSecret(admitStep(session), description);
    expect([...stored.values()]).toEqual(key === null ? [] : [key]);
    expect(said).toEqual([]);
  }
});

// Safety rule: during a rotation, the stored key may differ from the servers' on purpose, because it is stored half a minute before they
// use it.
test('during a rotation, no stored key is replaced', async () => {
  const { session, stored } = standing('bmV3', instances, told);
  await writeSecretsNote(recordsOf(session), { edition: 0, stage: 'both-keys', writing: { to: 'new-key' } });
  await restoreSharedSecret(admitStep(session), description);
  expect([...stored.values()]).toEqual(['bmV3']);
});

test('from a new operator address, servers are queried for a lost key only after Terraform has opened SSH', async () => {
  const { session, asked } = standing(null, instances, secretUnavailable);
  const elsewhere = { ...session, config: { ...session.config, operatorCidr: '10.7.0.9/32' } };
  expect(await checkUpgrade(elsewhere)).toBeNull();
  expect(asked).toEqual([]);
  await expect(checkUpgrade(session)).rejects.toMatchObject({
    reasons: ['secret-missing'],
  });
});
