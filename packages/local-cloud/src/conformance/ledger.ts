import type { EC2Client } from '@aws-sdk/client-ec2';
import { removeAll } from './remove-all.js';
import { lifeMs, runName, thisRun } from './run-name.js';

/** The ids of the resources created through a client, by kind and in creation order. */
export interface Made {
  readonly instances: string[];
  readonly images: string[];
  readonly snapshots: string[];
  readonly volumes: string[];
  readonly launchTemplates: string[];
  readonly keyPairs: string[];
  readonly gateways: string[];
  readonly reservations: string[];
  readonly groups: string[];
  readonly subnets: string[];
  readonly vpcs: string[];
}

/** Describes a create command: the kind of resource it creates and its resource type for tagging. */
interface Maker {
  readonly kind: keyof Made;
  readonly tagged: string;
  /** Extracts the created ids from an SDK response. */
  readonly ids: (answer: Answer) => readonly unknown[];
}

type Answer = Readonly<Record<string, unknown>>;

const one =
  (...path: string[]) =>
  (answer: Answer): readonly unknown[] => [
    path.reduce<unknown>((node, member) => (node as Answer | undefined)?.[member], answer),
  ];

const makers: Readonly<Record<string, Maker>> = {
  RunInstancesCommand: {
    kind: 'instances',
    tagged: 'instance',
    ids: ({ Instances }) => ((Instances ?? []) as Answer[]).map(({ InstanceId }) => InstanceId),
  },
  CreateImageCommand: { kind: 'images', tagged: 'image', ids: one('ImageId') },
  RegisterImageCommand: { kind: 'images', tagged: 'image', ids: one('ImageId') },
  CopySnapshotCommand: { kind: 'snapshots', tagged: 'snapshot', ids: one('SnapshotId') },
  CreateSnapshotCommand: { kind: 'snapshots', tagged: 'snapshot', ids: one('SnapshotId') },
  CreateVolumeCommand: { kind: 'volumes', tagged: 'volume', ids: one('VolumeId') },
  CreateLaunchTemplateCommand: {
    kind: 'launchTemplates',
    tagged: 'launch-template',
    ids: one('LaunchTemplate', 'LaunchTemplateId'),
  },
  CreateKeyPairCommand: { kind: 'keyPairs', tagged: 'key-pair', ids: one('KeyName') },
  CreateInternetGatewayCommand: {
    kind: 'gateways',
    tagged: 'internet-gateway',
    ids: one('InternetGateway', 'InternetGatewayId'),
  },
  CreateSubnetCidrReservationCommand: {
    kind: 'reservations',
    tagged: 'subnet-cidr-reservation',
    ids: one('SubnetCidrReservation', 'SubnetCidrReservationId'),
  },
  CreateSecurityGroupCommand: { kind: 'groups', tagged: 'security-group', ids: one('GroupId') },
  CreateSubnetCommand: { kind: 'subnets', tagged: 'subnet', ids: one('Subnet', 'SubnetId') },
  CreateVpcCommand: { kind: 'vpcs', tagged: 'vpc', ids: one('Vpc', 'VpcId') },
};

/** Maps an EC2 resource type to its list in {@link Made}. */
export function kindOf(resourceType: string): keyof Made | undefined {
  return Object.values(makers).find(({ tagged }) => tagged === resourceType)?.kind;
}

/**
 * The tag key on every resource that the conformance suite creates. Its value names the test run, so that a killed run's resources can be
 * found.
 */
export const runKey = 'conformance-run';

/** The IAM path of the roles that tests create. Each role is named after its run. */
export const rolePath = '/conformance/';

/** The name of this run. */
export const run: string = runName(thisRun);

/** The tags that record a resource's run and expiry. */
const runTags = [
  { Key: runKey, Value: run },
  { Key: 'moult:expires', Value: new Date(thisRun.started + lifeMs).toISOString() },
];

/** Returns an empty record of created resources. */
export function nothingMade(): Made {
  return {
    instances: [],
    images: [],
    snapshots: [],
    volumes: [],
    launchTemplates: [],
    keyPairs: [],
    gateways: [],
    reservations: [],
    groups: [],
    subnets: [],
    vpcs: [],
  };
}

/** A record of all resources created through a client, so that they are removed even if tests fail. */
export interface Ledger {
  readonly made: Made;
  /** Removes the remaining resources in dependency order, then throws if any could not be removed. */
  clear(): Promise<void>;
}

/** Installs client middleware that tags and records every created resource. */
export function keepLedger(ec2: EC2Client): Ledger {
  const made = nothingMade();
  ec2.middlewareStack.add(
    (next, context) => async (args) => {
      const name = context.commandName ?? '';
      const maker = Object.hasOwn(makers, name) ? makers[name] : undefined;
      if (maker === undefined) return next(args);
      const input = tagged(args.input as Answer, maker);
      const result = await next({ ...args, input });
      const ids = maker.ids(result.output as unknown as Answer);
      made[maker.kind].push(...ids.filter((id) => typeof id === 'string'));
      return result;
    },
    { step: 'initialize', name: 'conformance-ledger' },
  );
  return { made, clear: () => removeAll(ec2, made) };
}

/**
 * Adds the test run's tags to a create request. A launch from a template is left unchanged, because request tags would replace the
 * template's.
 */
function tagged(input: Answer, { tagged: ResourceType }: Maker): Answer {
  if (input['LaunchTemplate'] !== undefined) return input;
  const given = (input['TagSpecifications'] ?? []) as { ResourceType: string; Tags: object[] }[];
  const others = given.filter((one) => one.ResourceType !== ResourceType);
  const mine = given.filter((one) => one.ResourceType === ResourceType).flatMap(({ Tags }) => Tags);
  return { ...input, TagSpecifications: [...others, { ResourceType, Tags: [...mine, ...runTags] }] };
}
