import {
  baseImageName,
  cleanup,
  type Fault,
  LocalCloud,
  type MachineFault,
  olderBaseImageName,
  parseMachineFault,
  runningClouds,
  type StartOptions,
} from '@moult/local-cloud';

const options: StartOptions = {
  latency: 'ec2',
  seed: 7,
  staleReads: { maxMs: 500 },
  region: 'us-east-1',
  port: 0,
  baseImage: true,
  imageStore: 'images',
  throttling: 'off',
};

const calls: readonly Fault[] = [
  { kind: 'error', operations: ['AttachVolume'], code: 'InternalError', message: 'x', status: 500, count: 2 },
  { kind: 'lost-response', operations: ['s3:PutObject'], percent: 50, skip: 1 },
  { kind: 'latency', operations: ['Describe*'], ms: 100, maxMs: 200 },
  { kind: 'throttling', scale: 0.1 },
  { kind: 'capacity', zone: 'us-east-1a', instanceType: 't3.small' },
];
const machines: readonly MachineFault[] = [
  { kind: 'kill', instanceId: 'i-0123456789abcdef0' },
  { kind: 'pause', name: 'nap', instanceId: ['i-0123456789abcdef0', 'i-0123456789abcdef1'], seconds: 5 },
  { kind: 'partition', between: [{ kind: 'zone', zone: 'us-east-1a' }], and: 'everybody-else' },
  { kind: 'volume-full', volumeId: 'vol-0123456789abcdef0' },
  { kind: 'volume-slow', volumeId: 'vol-0123456789abcdef0', bytesPerSecond: 1_000, operationsPerSecond: 10 },
];

/** A user's test on the local cloud. It is only compiled, never run. */
export async function onMachines(): Promise<readonly string[]> {
  await using cloud = await LocalCloud.start(options);
  for (const fault of calls) cloud.faults.add(fault);
  const [first] = await Promise.all(machines.map((fault) => cloud.machineFaults.inject(fault)));
  if (first !== undefined) await cloud.machineFaults.heal(first.name);
  await cloud.idle();
  const { endpoint, region, credentials, env, baseImageId } = cloud;
  return [
    ...[endpoint, region, credentials.accessKeyId, env['AWS_ENDPOINT_URL'] ?? '', baseImageId],
    ...cloud
      .machines()
      .map(({ instanceId, privateIps, state }) => `${instanceId} ${privateIps.join()} ${state}`),
    ...cloud
      .calls({ service: 'ec2', outcome: 'error' })
      .map(({ action, outcome }) => `${action} ${outcome.kind}`),
    ...cloud.failures().map(({ what, error }) => `${what} ${error.message}`),
    ...(await runningClouds()).map(({ cloudId }) => cloudId),
    ...(await cleanup({ force: false })).map(({ cloudId, kind }) => `${cloudId} ${kind}`),
  ];
}

export function results(): unknown {
  return { faults: machines.map(parseMachineFault), bases: [baseImageName, olderBaseImageName] };
}
