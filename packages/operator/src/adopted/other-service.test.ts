import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { SshSession } from '@moult/aws/internal';
import type { ServiceDriver, ServiceRules } from '@moult/rolling-upgrade';
import { type ClusterConnection, CommandFailed, type ServiceDefinition } from '@moult/service';
import { expect, test } from 'vitest';
import { adoptable, adoptedAccount } from '../testing/adopted-account.js';
import { awsClients } from '../testing/aws-clients.js';
import { MemoryObjects } from '../testing/memory-objects.js';
import { toExitCode } from '../testing/to-exit-code.js';
import { adopt } from './adopt.js';
import type { Account } from './cluster/account.js';
import { readAdopted } from './cluster/record.js';
import { openAdopted } from './open-adopted.js';
import { obstacleReasons } from './survey/finding.js';
import { surveyCluster } from './survey/survey-cluster.js';

/** The made-up service has one request: a member sends its name on every connection. */
async function greeting({ adopted }: ClusterConnection, node: string): Promise<string> {
  if (adopted === undefined) throw new Error('not an adopted cluster');
  return text(await (await adopted.endpoint(node)).dial());
}

const rulesWith = (electionTimeoutMs: number): ServiceRules => {
  const rules = adoptable.etcd.rules({ members: [], guard: { kind: 'unread' }, unsafe: [] }, '');
  return { ...rules, traits: { ...rules.traits, electionTimeoutMs } };
};

const ledger: ServiceDefinition = {
  contractVersion: 1,
  name: 'ledger',
  rules: () => rulesWith(1),
  driver: ({ connection }) => {
    const cautions = [`token ${connection.adopted?.login?.secret ?? 'missing'}`];
    const observe: ServiceDriver['look'] = () =>
      Promise.resolve({ members: [], guard: { kind: 'unread' }, unsafe: [], cautions });
    return { look: observe } as ServiceDriver;
  },
  adoption: {
    server: { process: 'ledgerd', openFile: 'books/*.db' },
    companions: [{ process: 'auditor', openFile: '.' }],
    ports: { usual: [7000], others: [] },
    login: {
      value: 'LEDGER_TOKEN',
      file: 'LEDGER_TOKEN_FILE',
      parameter: 'LEDGER_PARAMETER',
      term: 'token',
      advice: '',
    },
    leaveCommand: ['ledgerctl', 'resign'],
    rules: () => rulesWith(7_000),
    ping: greeting,
    memberName: greeting,
    health: ({ nodes }) =>
      Promise.resolve({
        members: nodes.map((name) => ({ name, version: '1.0.0', role: 'follower' })),
        problems: [],
      }),
  },
};

const ids = ['i-1', 'i-2', 'i-3'];

function ledgerAccount(): Account & { readonly lines: readonly string[] } {
  const Instances = ids.map((InstanceId, at) => ({
    InstanceId,
    ImageId: 'ami-1',
    State: { Name: 'running' },
    Placement: { AvailabilityZone: `zone-${String(at)}` },
    PrivateIpAddress: `10.0.0.${String(at + 1)}`,
    Architecture: 'x86_64',
    VirtualizationType: 'hvm',
    RootDeviceType: 'ebs',
    RootDeviceName: '/dev/xvda',
    BlockDeviceMappings: [
      { DeviceName: '/dev/xvda', Ebs: { VolumeId: `vol-root-${InstanceId}`, Status: 'attached' } },
      { DeviceName: '/dev/sdf', Ebs: { VolumeId: `vol-${InstanceId}`, Status: 'attached' } },
    ],
  }));
  const answers = {
    DescribeInstancesCommand: { Reservations: [{ Instances }] },
    DescribeInstanceAttributeCommand: {},
  };
  const account = adoptedAccount();
  return {
    ...account,
    clients: awsClients(answers, new MemoryObjects()),
    services: [...account.services, { name: 'ledger', load: () => Promise.resolve(ledger) }],
    environment: { LEDGER_TOKEN: 't-1' },
  };
}

/** A fake SSH session to an instance. It reports a server process only if the survey searches with this service's process pattern. */
function sessionTo(id: string, facts: object): SshSession {
  const server = {
    service: 'ledger',
    unit: id === 'i-3' ? 'witness' : 'ledgerd',
    state: 'enabled',
    stop: '',
    user: id === 'i-1' ? 'books' : '',
    data: '/srv/ledger',
    dataOn: `vol-${id}`,
    logsOnRoot: 'no',
    device: '/dev/nvme1n1',
    mount: { at: '/srv', uuid: 'u', type: 'ext4', options: 'rw', fstab: 'defaults', unit: '' },
    listens: ['00000000:0050', '00000000:1B58'],
    configuration: [],
    needed: [`/etc/${id}.pem`],
    carriable: [`yes /etc/${id}.pem`],
    companions: [
      {
        unit: 'auditor',
        state: 'enabled',
        kind: 'directory',
        data: '/',
        dataOn: 'root',
        logsOnRoot: 'no',
        container: 'no',
      },
    ],
    own: [],
    changed: [],
    ...facts,
  };
  const blob = Buffer.concat([Buffer.from([0, 0, 0, 11]), Buffer.from('ssh-ed25519'), Buffer.alloc(36)]);
  return {
    target: { name: id, user: 'admin', hostKeys: [{ type: 'ssh-ed25519', blob: blob.toString('base64') }] },
    exec: (command: string) => {
      const isFound = /ledger\W+ledgerd\W+books\/\*\.db\W+\+ledger\W+auditor/.test(command);
      const atBoot = {
        leaves: false,
        unmounted: [],
        unordered: [],
        misnamed: [],
        ephemeral: [],
        bootFiles: [],
      };
      const stdout = JSON.stringify({
        arch: 'x86_64',
        servers: [],
        server: isFound ? server : null,
        ...atBoot,
      });
      return Promise.resolve({ ended: { kind: 'exited', code: 0 }, stdout, stderr: '' });
    },
    forward: () => Promise.resolve(new PassThrough().end(`book-${id}`)),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  } as unknown as SshSession;
}

function surveyLedger(account: Account, facts: object = {}, acceptedLosses: readonly string[] = []) {
  const login = { user: null, reachedAt: 'private', confirmKeys: null } as const;
  return surveyCluster(
    account,
    { meant: { by: 'id', ids }, service: null, files: 'unknown', login, acceptedLosses },
    (_, instances) =>
      Promise.resolve({
        machines: instances.map((instance) => ({ instance, session: sessionTo(instance.id, facts) })),
        findings: [],
      }),
  );
}

async function adoptLedger(account: Account, stop = '') {
  const survey = () => surveyLedger(account, { stop });
  const confirm = () => Promise.resolve(true);
  await toExitCode(
    account,
    adopt(account, { name: 'books', survey, terraform: 'none', state: null, confirm, ask: null }),
  );
  return readAdopted(account.clients.s3, account.stateBucket, 'books');
}

async function adoptedLedger() {
  const account = ledgerAccount();
  const record = await adoptLedger(account);
  if (record === null) throw new Error(account.lines.join('\n'));
  return { account, record };
}

test('the record has a user only for a node whose unit does not name it', async () => {
  const { record } = await adoptedLedger();
  expect(record.nodes.map(({ user }) => user)).toEqual(['books', undefined, undefined]);
});

test('a service that Moult does not ship is surveyed, recorded and opened through its definition', async () => {
  const { account, record } = await adoptedLedger();
  expect(record).toMatchObject({
    service: 'ledger',
    unit: 'ledgerd',
    nodes: ids.map((id) => ({ name: `book-${id}`, api: { scheme: 'http', host: '127.0.0.1', port: 7000 } })),
  });
  await using opened = await openAdopted(account, record);
  const seen = await opened.observationPorts.driver.look([]);
  expect(seen.cautions).toEqual(['token t-1']);
  expect(opened.rules(seen, '').traits.electionTimeoutMs).toBe(7_000);
  expect(opened.writer).toBeUndefined();
});

test('the record has each node’s companions and files, and adopt prints what the image needs', async () => {
  const { account, record } = await adoptedLedger();
  expect(record.nodes).toMatchObject(
    ids.map((id) => ({ files: [`/etc/${id}.pem`], companions: [{ unit: 'auditor' }] })),
  );
  expect(
    account.lines.filter((line) => line.includes('ConditionPathExists=!/srv/.moult-files')),
  ).toHaveLength(4);
});

test('a node records its unit only if it differs from that of the cluster', async () => {
  const { record } = await adoptedLedger();
  expect(record.nodes.map(({ unit }) => unit)).toEqual([undefined, undefined, 'witness']);
});

test.each([
  ['none', true],
  ['transfer', false],
] as const)('a survey of a service with leadership %s is leaderless: %s', async (leadership, expected) => {
  const rules = rulesWith(1);
  const adoption = {
    ...ledger.adoption,
    rules: () => ({ ...rules, traits: { ...rules.traits, leadership } }),
  };
  const service = { ...ledger, adoption } as ServiceDefinition;
  const services = [{ name: 'ledger', load: () => Promise.resolve(service) }];
  expect((await surveyLedger({ ...ledgerAccount(), services })).isLeaderless).toBe(expected);
});

// Safety rule: a server that leaves the cluster when its unit stops would not come back as a member.
test('a unit that runs the leave command of the service is refused', async () => {
  const account = ledgerAccount();
  expect(await adoptLedger(account, 'argv[]=/bin/ledgerctl --now resign')).toBeNull();
  expect(account.lines.join('\n')).toContain('ledgerd.service runs ledgerctl resign to stop');
});

test('a program without the definition refuses the record', async () => {
  const { record } = await adoptedLedger();
  await expect(openAdopted(adoptedAccount(), record)).rejects.toMatchObject({
    reasons: ['not-supported'],
    message: expect.stringContaining(
      'The service ledger is unknown; this program has consul, etcd.',
    ) as string,
  });
});

// Safety rule: the checks in the user's own service description are never silently replaced by built-in ones.
test("a cluster that was adopted with the team's own description needs it", async () => {
  const shipped = ledgerAccount();
  const own = { ...shipped, services: shipped.services.map((one) => ({ ...one, isOwnDescription: true })) };
  const record = await adoptLedger(own);
  if (record === null) throw new Error(own.lines.join('\n'));
  await (await openAdopted(own, record))[Symbol.asyncDispose]();
  await expect(openAdopted(shipped, record)).rejects.toThrow('ledger.moult.yaml');
});

test('an invalid description of another service is ignored with a notice', async () => {
  const account = ledgerAccount();
  const draft = {
    name: 'draft',
    load: () => Promise.reject(CommandFailed.of('invalid-definition', 1, 'draft.moult.yaml:3')),
  };
  expect(await adoptLedger({ ...account, services: [...account.services, draft] })).not.toBeNull();
  expect(account.lines.join('\n')).toContain('draft.moult.yaml:3');
});

test('a survey has no blocker for a folder whose loss is accepted', async () => {
  const listBlockers = async (accepted: readonly string[]) =>
    obstacleReasons((await surveyLedger(ledgerAccount(), { otherOpen: ['/tmp/lock'] }, accepted)).findings);
  expect(await listBlockers([])).toContain('state-at-risk');
  expect(await listBlockers(['/tmp'])).toEqual([]);
});
