import {
  accessFrom,
  accessTo,
  CommandFailed,
  type Config,
  consulService,
  create,
  defaultStateBucket,
  destroy,
  endingOf,
  findTerraform,
  forbiddenChanges,
  type Ground,
  type GroundParts,
  type InfraRelease,
  linesFor,
  mergeConfig,
  moultProgram,
  neverInterrupted,
  nothingShown,
  onSignals,
  openGround,
  openThrowaway,
  plan,
  policy,
  releaseProgram,
  rollback,
  type Service,
  setupProgram,
  status,
  testCreate,
  testUpgrade,
  typedAs,
  upgrade,
} from '@moult/cli';
import { synthesiseCluster } from '@moult/consul-stack';
import { infraEtcdV2 } from '@moult/infra-etcd-v2';
import { setup } from '@moult/infra-setup';
import { infraV1 } from '@moult/infra-v1';
import { infraV2 } from '@moult/infra-v2';

/** A user's own service, derived from a built-in one. */
const service: Service = { ...consulService, name: 'my-consul', loginUser: 'ops', byHand: 'consul leave' };

/** A user's own release, for their own images. */
const mine: InfraRelease = {
  name: 'infra-mine',
  package: { name: '@me/infra-mine', version: '1.0.0' },
  service,
  image: { name: 'consul', version: 'mine' },
  userData: '#!/bin/sh\n',
  synthesise: synthesiseCluster,
  previous: infraV2,
};

const config: Config = {
  environment: 'prod',
  cloud: 'aws',
  region: 'eu-central-1',
  zones: ['eu-central-1a', 'eu-central-1b', 'eu-central-1c'],
  nodes: 5,
  instanceType: 'm7i.large',
  cidr: '10.7.0.0/16',
  keyPair: 'operator',
  identityFile: 'key',
  operatorCidr: '192.0.2.7/32',
  stateBucket: 'state',
  strategy: 'replace',
  dataVolumeGiB: 20,
  imageId: 'by-name',
  expires: '2027-01-31T12:00:00Z',
  settings: { bakeMs: 20_000 },
};

const typed = typedAs('infra-mine', 'upgrade', 'bin', {
  variables: { ENV: 'prod' },
  flags: {},
  args: ['--yes'],
});

/** A user's program that operates a cluster. It is only compiled, never run. */
export async function operate(say: (line: string) => void): Promise<number> {
  using interrupts = onSignals(say);
  const cloud = accessFrom(process.env, config.region);
  const parts: GroundParts = {
    config,
    release: mine,
    cloud,
    lifetime: { kind: 'lasting' },
    environment: process.env,
    auth: { kind: 'agent', socket: '/run/agent' },
    say,
    interrupts,
    typed,
    home: '.moult',
    onEvent: (event) => {
      for (const line of linesFor(nothingShown, event).lines) say(line);
    },
  };
  await setup({ cloud, region: config.region, stateBucket: 'state', home: '.moult', say, interrupts });
  await using ground = await openGround(parts);
  const quiet: Ground = { ...ground, writes: 'left', now: () => new Date(0) };
  const codes = [
    await create(ground, ({ cluster, took }) => say(`${JSON.stringify(cluster)} ${String(took === null)}`)),
    await plan(ground, () => undefined),
    await upgrade(quiet),
    await rollback(quiet),
    await status(ground, ({ situation, run, phase }) =>
      say(`${situation} ${run?.run ?? ''} ${phase?.kind ?? ''}`),
    ),
    await destroy(ground, { deleteData: false, confirm: () => Promise.resolve(true) }),
    await policy(parts, { account: '123456789012', answer: ({ Version }) => say(Version) }),
    await testCreate(parts, { keepOnFailure: false, lifeMs: 60_000 }),
    await testUpgrade(parts, { keepOnFailure: true, lifeMs: 60_000 }),
  ];
  const { remove, login } = await openThrowaway(parts, 60_000);
  say([login.publicKey, typed.again, typed.other('status'), typed.by('infra-v1', 'create')].join());
  await remove();
  return Math.max(...codes, await setupProgram(['create'], {}), await moultProgram(['report'], {}));
}

export async function results(): Promise<unknown> {
  const environment = {
    ENV: 'prod',
    MOULT_KEY_PAIR: 'operator',
    MOULT_NODES: '5',
    MOULT_DATA_VOLUME_GIB: '20',
  };
  const file = {
    name: 'moult.config.ts',
    values: { ...config, nodes: 3, cloud: 'local', strategy: undefined },
  };
  const credentials = { accessKeyId: 'a', secretAccessKey: 'b' };
  const local = accessTo({ endpoint: 'http://127.0.0.1:9', region: 'us-east-1', credentials });
  const ending = endingOf({ kind: 'finished', outcome: 'done', left: [] }, typed, 'rollback');
  return {
    merged: mergeConfig({ flags: { strategy: 'swap' }, environment, file }),
    wrong: mergeConfig({ flags: { nodes: '4' }, environment, file }).kind,
    bucket: defaultStateBucket('123456789012', 'us-east-1'),
    local: { kind: local.kind, client: local.client.endpoint },
    ending: ending.exitCode,
    terraform: findTerraform({ MOULT_TERRAFORM: 'mine' }).binary,
    forbidden: forbiddenChanges([]),
    never: neverInterrupted().wish(),
    failed: new CommandFailed(4, 'refused', 'infra-mine status').exitCode,
    releases: [infraV1, infraV2, infraEtcdV2].map(({ name, image, previous }) => [
      name,
      image,
      previous?.name,
    ]),
    unknown: await releaseProgram(mine, ['--version'], {}),
  };
}
