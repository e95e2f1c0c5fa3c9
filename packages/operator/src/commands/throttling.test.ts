import { expect, test, vi } from 'vitest';
import { restore } from '../testing/backup-commands.js';
import { backupsOf } from '../backup/stored-backups.js';
import { secretsOf } from '../provisioned/session/cluster-session.js';
import { readNextPasswords } from '../provisioned/session/next-passwords.js';
import { named } from '../testing/aws-clients.js';
import { FailingAccount } from '../testing/failing-account.js';
import { createAccount, newest, positions, takeBackup } from '../testing/recovery-setup.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { throttleEveryCall } from '../testing/throttled-clients.js';

async function describeAccount(account: FailingAccount): Promise<object> {
  return {
    steps: [...account.steps].sort(),
    machines: account.machines,
    positions: positions(account),
    volumes: [...account.volumes.keys()],
    snapshots: account.snapshots.size,
    backups: (await backupsOf(account.session).list()).complete.length,
  };
}

async function createWithLostInstance(): Promise<FailingAccount> {
  const account = await createAccount(9, 9, 9);
  account.shutDown('consul-1', 'terminated');
  return account;
}

test.each<[string, () => Promise<FailingAccount>, (account: FailingAccount) => Promise<unknown>]>([
  ['a volume backup', () => Promise.resolve(new FailingAccount()), takeBackup],
  ['a volume restore', createWithLostInstance, ({ session }) => restore(session, newest)],
  [
    'a recovery from a survivor',
    () => createAccount(9, null, null),
    ({ session }) => restore(session, { ...newest, fromSurvivor: true }),
  ],
])('%s ends the same if every AWS call is throttled', async (_, create, run) => {
  const calm = await create();
  await run(calm);
  const busy = await create();
  const throttled = throttleEveryCall(busy.session.clients);
  await run(busy);
  expect(await describeAccount(busy)).toEqual(await describeAccount(calm));
  expect([...throttled]).toEqual(
    expect.arrayContaining(['CreateSnapshot', 'CreateVolume', 'AttachVolume', 'DetachVolume', 'PutObject']),
  );
});

test.each<[name: string, from: number, to: number, lines: string[]]>([
  ["a backup and a restore of the service's snapshot", 3, 3, ['backup', 'restore']],
  ['growing', 3, 5, ['apply']],
  ['shrinking', 5, 3, ['apply']],
  ['a rotation of certificates', 3, 3, ['renew-certificates']],
  ['a rotation of passwords', 3, 3, ['renew-certificates --passwords']],
])('%s ends the same if every AWS call around the engine is throttled', async (_, from, nodes, lines) => {
  const run = async (operator: SimulatedOperator): Promise<object> => {
    const steps: string[] = [];
    operator.onStep = (step) => void steps.push(step);
    operator.edit({ nodes });
    const warnings: string[] = [];
    for (const line of [...lines, 'status']) {
      const { exitCode, next, said } = await operator.run(line);
      expect([exitCode, next], said).toEqual([0, null]);
      warnings.push(...(said.match(/^warning.*/gm) ?? []));
    }
    return { steps: steps.sort(), warnings, stack: operator.terraform.stack };
  };
  const calm = await run(new SimulatedOperator(from, Math.max(from, nodes)));
  vi.restoreAllMocks();
  const busy = new SimulatedOperator(from, Math.max(from, nodes));
  const throttled = throttleEveryCall(busy.account.session.clients);
  expect(await run(busy)).toEqual(calm);
  expect([...throttled]).toEqual(expect.arrayContaining(['DescribeInstances', 'PutObject']));
});

test.each<[line: string, name: string, more: string[]]>([
  ['renew-certificates', 'key', ['DeleteParameters']],
  ['renew-certificates --passwords', 'password', []],
])('%s replaces the secret %s if every SSM call is throttled', async (line, name, more) => {
  const operator = new SimulatedOperator();
  const { nodes, operators } = secretsOf(operator.account.session);
  await nodes.replace(name, 'old');
  const throttled = throttleEveryCall(operator.account.session.clients);
  const { exitCode, said } = await operator.run(line);
  expect(exitCode, said).toBe(0);
  expect([...throttled]).toEqual(expect.arrayContaining(['GetParameters', 'PutParameter', ...more]));
  expect([await nodes.list(), await readNextPasswords(operators)]).toEqual([[name], null]);
  expect((await nodes.read([name])).get(name)).not.toBe('old');
});

/** Lets every call of an EC2 action take effect, and then fail. */
function loseResponses({ session }: FailingAccount, action: string, onCall = (): void => undefined): void {
  const { ec2 } = session.clients;
  const send = ec2.send.bind(ec2) as (command: object) => Promise<object>;
  ec2.send = async (command: object) => {
    const output = await send(command);
    if (command.constructor.name !== `${action}Command`) return output;
    onCall();
    throw named('TimeoutError', 'no response');
  };
}

// Safety rule: CreateSnapshot has no idempotency token.
test('a snapshot whose response was lost is not requested again', async () => {
  const account = new FailingAccount();
  loseResponses(account, 'CreateSnapshot');
  await expect(takeBackup(account)).rejects.toThrow('no response');
  expect(account.snapshots.size).toBe(1);
});

test('a verified backup is stored although its temporary volume cannot be removed', async () => {
  const account = new FailingAccount();
  loseResponses(account, 'DetachVolume');
  await takeBackup(account);
  expect(await describeAccount(account)).toMatchObject({ backups: 1 });
});

test('a restore removes its temporary volumes after the members have started, and only warns if it cannot', async () => {
  const account = await createAccount(9, 9, 9);
  const [serving, said] = [new Set<boolean>(), new Array<string>()];
  loseResponses(
    account,
    'DetachVolume',
    () => void serving.add(account.machines.every((one) => one.isServing)),
  );
  await restore({ ...account.session, say: (line) => void said.push(line) }, newest);
  expect([...serving]).toEqual([true]);
  expect(said).toContainEqual(expect.stringContaining('warning: temporary volumes'));
  expect(positions(account)).toEqual([5, 5, 5]);
});
