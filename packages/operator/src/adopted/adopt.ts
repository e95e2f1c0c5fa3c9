import { describeRefusal } from '@moult/rolling-upgrade';
import { toleranceOf } from '@moult/rolling-upgrade/internal';
import type { Account } from './cluster/account.js';
import {
  type AdoptedCluster,
  adoptedSchema,
  clusterName,
  listAdopted,
  readAdopted,
  writeAdopted,
} from './cluster/record.js';
import { saveRoute } from './cluster/saved-route.js';
import { dropInLines, ofAllNodes } from './image-requirements.js';
import { inheritRoots, openPins } from './remembered-roots.js';
import { type Finding, findingLines, obstacleReasons } from './survey/finding.js';
import type { ClusterSurvey } from './survey/survey-cluster.js';
import { surveyLines, withMemberNames } from './survey/survey-lines.js';
import {
  howToImport,
  ignoreLines,
  importBlocks,
  judgeTerraform,
  type TerraformInstances,
} from './survey/terraform-state.js';
import { CommandFailed } from '@moult/service';
import { CommandStopped, reportOutcome } from '../messages/outcome.js';

/** The input of `moult adopt`. */
export interface AdoptRequest {
  readonly name: string;
  /** Inspects the cluster. */
  readonly survey: () => Promise<ClusterSurvey>;
  /** Whether Terraform manages the instances; null to prompt. */
  readonly terraform: AdoptedCluster['terraform'] | null;
  /** Terraform's state, if it was given. */
  readonly state: TerraformInstances | null;
  /** Set if `--move-data` has just moved the data to new volumes, which are not yet in Terraform's state. */
  readonly dataMoved?: true;
  /** Terraform's state from before the data was moved. */
  readonly stateBefore?: TerraformInstances | null;
  /** Asks whether to write the record. */
  readonly confirm: (question: string) => Promise<boolean>;
  /** A prompt that `--yes` does not skip; null without a terminal. */
  readonly ask: ((question: string) => Promise<boolean>) | null;
}

/** The output of `adopt --json`. */
export interface Adoption {
  readonly adopted: boolean;
  readonly cluster: AdoptedCluster | null;
  readonly members: ClusterSurvey['members'];
  readonly findings: readonly Finding[];
}

/**
 * Surveys a cluster that Moult did not create, prints the findings, and records the cluster after confirmation. The cluster is not changed.
 *
 * @throws {CommandStopped} with the findings, if Moult cannot upgrade the cluster as it is or the operator declines.
 */
export async function adopt(account: Account, request: AdoptRequest): Promise<Adoption> {
  const { say, hints } = account;
  const name = await freeName(account, request.name);
  const survey = await request.survey();
  const further = await collectFurtherFindings(account, survey, request.state);
  const findings = withMemberNames(survey, [...survey.findings, ...further]);
  for (const line of [...surveyLines(survey), ...findingLines(findings)]) say(line);
  const describeEnd = (cluster: AdoptedCluster | null, adopted: boolean): Adoption => ({
    adopted,
    cluster,
    members: survey.members,
    findings,
  });
  if (survey.found === null || findings.some(({ kind }) => kind === 'refused')) {
    const lines = ['nothing was written: fix what is marked ✗, and adopt it again'];
    throw new CommandStopped(
      'refused',
      { lines, reasons: obstacleReasons(findings) },
      describeEnd(null, false),
    );
  }
  const terraform = await determineTerraformUse(account, request);
  if (terraform !== 'none' && request.state === null && request.dataMoved !== true)
    say(
      'not checked: whether the data volumes are separate Terraform resources; to check, pass the output of terraform state pull as --terraform-state FILE',
    );
  const cluster = adoptedSchema.parse({ version: 1, name, ...survey.found, terraform });
  if (!(await request.confirm(question(cluster)))) {
    throw new CommandStopped(
      'declined',
      { lines: ['nothing was written'], reasons: ['declined'] },
      describeEnd(cluster, false),
    );
  }
  await write(account, cluster, survey);
  say(
    request.dataMoved === true
      ? `${name} is adopted: its record is in the state bucket`
      : `${name} is adopted: its record is in the state bucket, and the cluster was not changed`,
  );
  for (const line of [
    ...newVolumeLines(survey, cluster, request.stateBefore ?? null),
    ...imageLines(cluster),
  ])
    say(line);
  reportOutcome(account, { lines: [], next: hints.other('plan', '--image ami-…') });
  return describeEnd(cluster, true);
}

function question(cluster: AdoptedCluster): string {
  const files = ofAllNodes(cluster).files.length === 0 ? '' : ', and carry the listed files over in upgrades';
  return `Adopt these ${String(cluster.nodes.length)} nodes as ${cluster.name}${files}?`;
}

function imageLines(cluster: AdoptedCluster): readonly string[] {
  if (ofAllNodes(cluster).files.length === 0) return [];
  return [
    "A new image must not start the service before the node's files are restored. It needs:",
    ...dropInLines(cluster),
  ];
}

/**
 * Runs the remaining adoption checks before `--move-data` creates volumes, and determines whether Terraform manages the instances.
 * @throws {CommandFailed} if the name is taken or Terraform's state is missing: attaching a volume to an instance whose volumes are
 * declared inside `aws_instance` makes Terraform replace the instance.
 */
export async function checkBeforeMove(
  account: Account,
  request: Omit<AdoptRequest, 'confirm' | 'survey'>,
  survey: ClusterSurvey,
): Promise<{ readonly survey: ClusterSurvey; readonly terraform: AdoptedCluster['terraform'] }> {
  await freeName(account, request.name);
  // Excludes volumes that already hold a member's data from the Terraform check: either an interrupted move attached them, or Terraform
  // already manages them.
  const moved = new Set((survey.found?.nodes ?? []).map(({ volume }) => volume));
  const attached = survey.instances.flatMap(({ data }) =>
    data.flatMap(({ volume }) => (moved.has(volume) ? [] : [volume])),
  );
  const further = await collectFurtherFindings(account, survey, request.state, attached);
  const terraform = await determineTerraformUse(account, request);
  if (terraform !== 'none' && request.state === null)
    throw CommandFailed.of(
      'terraform-state-required',
      1,
      'Terraform manages the instances, and would replace those that have an ebs_block_device and get another volume. Pass the output of terraform state pull as --terraform-state FILE.',
      account.hints.again,
    );
  return {
    survey: { ...survey, findings: withMemberNames(survey, [...survey.findings, ...further]) },
    terraform,
  };
}

/**
 * Validates a cluster name, and returns it if no adopted cluster has it.
 * @throws {CommandFailed} (1) if the name is invalid, (4) if it is taken.
 */
async function freeName({ clients, stateBucket, hints }: Account, text: string): Promise<string> {
  const parsed = clusterName.safeParse(text);
  if (!parsed.success)
    throw CommandFailed.ofInput(`${text}: ${parsed.error.issues[0]?.message ?? 'is not a valid name'}.`);
  if ((await readAdopted(clients.s3, stateBucket, parsed.data)) === null) return parsed.data;
  throw CommandFailed.of(
    'already-adopted',
    4,
    `An adopted cluster named ${parsed.data} already exists.`,
    hints.other('status'),
  );
}

/** Checks what the survey of the instances does not: overlap with other adopted clusters, the node count and Terraform's state. */
async function collectFurtherFindings(
  { clients, stateBucket }: Account,
  { instances, found, isLeaderless }: ClusterSurvey,
  state: TerraformInstances | null,
  volumes: readonly string[] = (found?.nodes ?? []).map(({ volume }) => volume),
): Promise<readonly Finding[]> {
  const names = await listAdopted(clients.s3, stateBucket);
  const others = await Promise.all(names.map((name) => readAdopted(clients.s3, stateBucket, name)));
  return [
    ...others.flatMap((other) =>
      takenBy(
        other,
        instances.map(({ id }) => id),
      ),
    ),
    ...(isLeaderless === true ? [] : evenCount(found?.nodes.length ?? 0)),
    ...(state === null || found === null ? [] : judgeTerraform(state, instances, volumes)),
  ];
}

/**
 * Refuses instances that belong to another adopted cluster. Two records would have two leases, so two upgrades could each take a node down
 * at once. Pure.
 */
function takenBy(other: AdoptedCluster | null, instances: readonly string[]): readonly Finding[] {
  const taken = (other?.nodes ?? []).filter(({ instance }) => instances.includes(instance));
  return taken.length === 0 || other === null
    ? []
    : [
        {
          kind: 'refused',
          reason: 'already-adopted',
          says: `${taken.map(({ instance }) => instance).join(', ')} belong to the adopted cluster ${other.name}.`,
        },
      ];
}

function evenCount(count: number): readonly Finding[] {
  if (count === 0 || count % 2 === 1) return [];
  const tolerance = toleranceOf(count);
  return [
    {
      kind: 'refused',
      reason: 'even-count',
      says: describeRefusal({ kind: 'even-count', count, tolerance }),
    },
  ];
}

/**
 * Determines whether Terraform manages the instances. Its next apply would replace any instance whose image differs from the configuration.
 * @throws {CommandFailed} (4) if Terraform does not ignore the image, (1) if there is no terminal to prompt on.
 */
async function determineTerraformUse(
  { say, hints }: Pick<Account, 'say' | 'hints'>,
  { terraform, state, ask }: Pick<AdoptRequest, 'ask' | 'state' | 'terraform'>,
): Promise<AdoptedCluster['terraform']> {
  if (terraform !== null && !(terraform === 'none' && state !== null)) return terraform;
  if (ask === null) {
    const says =
      'Does Terraform manage the instances? Use --terraform none, or --terraform ignores-ami once they have ignore_changes = [ami, root_block_device].';
    throw CommandFailed.of('terraform-use-unknown', 1, says, hints.again);
  }
  if (state === null && !(await ask('Does Terraform manage these instances?'))) return 'none';
  const resources = [...(state?.instances.values() ?? [])].join(', ');
  say(
    'Terraform may replace an instance whose image or root volume differs from its configuration. Add this, and apply it:',
  );
  for (const line of ignoreLines) say(`    ${line}`);
  say(
    'Data volumes must be separate resources (aws_ebs_volume, aws_volume_attachment), not ebs_block_device.',
  );
  if (await ask(`Is this in place${resources === '' ? '' : ` for ${resources}`}?`)) return 'ignores-ami';
  throw CommandFailed.of(
    'terraform-would-replace',
    4,
    'Nothing was written: Terraform would replace the nodes.',
    hints.again,
  );
}

/** Instructions for importing the new data volumes into Terraform. `before` is its state from before they were created. Pure. */
function newVolumeLines(
  { instances }: Pick<ClusterSurvey, 'instances'>,
  { nodes }: Pick<AdoptedCluster, 'nodes'>,
  before: TerraformInstances | null,
): readonly string[] {
  if (before === null) return [];
  const made = instances.flatMap(({ id, data }) =>
    data
      .filter(({ volume }) => !before.attached.has(volume) && nodes.some((node) => node.volume === volume))
      .map(({ volume, device }) => importBlocks({ id, volume, device })),
  );
  if (made.length === 0) return [];
  return [
    `Terraform does not know the new volumes. Add these blocks, and apply them; ${howToImport}`,
    ...made.flat(),
  ];
}

/** Writes the adoption record. The SSH host keys are pinned first, because the cluster can be upgraded as soon as the record exists. */
async function write(account: Account, cluster: AdoptedCluster, survey: ClusterSurvey): Promise<void> {
  await pinHostKeys(account, cluster.name, survey);
  await inheritRoots(account, cluster, survey);
  await writeAdopted(account.clients.s3, account.stateBucket, cluster);
  await saveRoute(account, cluster.name);
}

/** Stores the verified SSH host keys of an adopted cluster in the state bucket. */
export async function pinHostKeys(
  account: Account,
  name: string,
  { hostKeys }: Pick<ClusterSurvey, 'hostKeys'>,
): Promise<void> {
  const pins = openPins(account, name);
  for (const [root, keys] of hostKeys) await pins.pin(root, keys);
}
