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
import { type Finding, obstacleReasons, type Strategy } from './survey/finding.js';
import type { ClusterSurvey } from './survey/survey-cluster.js';
import { surveyLines, withMemberNames } from './survey/survey-lines.js';
import {
  howToImport,
  importBlocks,
  judgeTerraform,
  type TerraformInstances,
} from './survey/terraform-state.js';
import { CommandFailed } from '@moult/service';
import { CommandStopped, reportOutcome } from '../messages/outcome.js';
import { describeFindings, describeStrategies, listUsable, recordBlockers } from './strategies.js';
import { determineTerraformUse, requireTerraformUse, type TerraformRequest } from './terraform-use.js';

/** The input of `moult adopt`. */
export interface AdoptRequest extends TerraformRequest {
  readonly name: string;
  /** Inspects the cluster. */
  readonly survey: () => Promise<ClusterSurvey>;
  /** Set if `--move-data` has just moved the data to new volumes, which are not yet in Terraform's state. */
  readonly dataMoved?: true;
  /** Terraform's state from before the data was moved. */
  readonly stateBefore?: TerraformInstances | null;
  /** Asks whether to write the record. */
  readonly confirm: (question: string) => Promise<boolean>;
}

/** The output of `adopt --json`. */
export interface Adoption {
  readonly adopted: boolean;
  readonly cluster: AdoptedCluster | null;
  readonly members: ClusterSurvey['members'];
  readonly findings: readonly Finding[];
  /** The strategies that the cluster can use. */
  readonly strategies: readonly Strategy[];
}

/**
 * Surveys a cluster that Moult did not create, prints the findings, and records the cluster after confirmation. The cluster is not changed.
 *
 * @throws {CommandStopped} with the findings, if the cluster can use no strategy or the operator declines.
 */
export async function adopt(account: Account, request: AdoptRequest): Promise<Adoption> {
  const { say } = account;
  const name = await freeName(account, request.name);
  const survey = await request.survey();
  const further = await collectFurtherFindings(account, survey, request.state);
  const surveyed = withMemberNames(survey, [...survey.findings, ...further]);
  for (const line of [...surveyLines(survey), ...describeFindings(surveyed)]) say(line);
  if (survey.found === null || listUsable(surveyed).length === 0) {
    const lines = ['nothing was written: fix what is marked ✗, and adopt it again'];
    const result = describeAdoption(survey, surveyed, null);
    throw new CommandStopped('refused', { lines, reasons: obstacleReasons(surveyed) }, result);
  }
  const { terraform, blocker } = await checkTerraformUse(account, request, surveyed);
  const findings = [...surveyed, ...(blocker === undefined ? [] : [blocker])];
  for (const line of describeStrategies(findings)) say(line);
  const cluster = adoptedSchema.parse({ name, ...survey.found, terraform, ...recordBlockers(findings) });
  const isUpgradable = listUsable(findings).includes('upgrade');
  const result = describeAdoption(survey, findings, cluster);
  if (!(await request.confirm(question(cluster, isUpgradable))))
    throw new CommandStopped('declined', { lines: ['nothing was written'], reasons: ['declined'] }, result);
  await write(account, cluster, survey);
  sayAdopted(account, request, { survey, cluster, isUpgradable });
  return { ...result, adopted: true };
}

/** Asks about Terraform only if nothing else keeps the cluster from being upgraded, because restarts do not concern it. */
async function checkTerraformUse(
  account: Account,
  request: AdoptRequest,
  findings: readonly Finding[],
): ReturnType<typeof determineTerraformUse> {
  const mayUpgrade = listUsable(findings).includes('upgrade');
  const use = await determineTerraformUse(account, { ...request, ask: mayUpgrade ? request.ask : null });
  if (use.terraform === 'ignores-ami' && mayUpgrade && request.state === null && request.dataMoved !== true)
    account.say(
      'not checked: whether the data volumes are separate Terraform resources; to check, pass the output of terraform state pull as --terraform-state FILE',
    );
  return use;
}

/** Prints what follows an adoption. */
function sayAdopted(
  account: Account,
  { dataMoved, stateBefore = null }: AdoptRequest,
  adopted: {
    readonly survey: ClusterSurvey;
    readonly cluster: AdoptedCluster;
    readonly isUpgradable: boolean;
  },
): void {
  const { say, hints } = account;
  const { survey, cluster, isUpgradable } = adopted;
  const unchanged = dataMoved === true ? '' : ', and the cluster was not changed';
  say(`${cluster.name} is adopted: its record is in the state bucket${unchanged}`);
  for (const line of newVolumeLines(survey, cluster, stateBefore)) say(line);
  for (const line of isUpgradable ? imageLines(cluster) : []) say(line);
  const target = isUpgradable ? '--image ami-…' : '--template-version N';
  const canPlan = isUpgradable || listUsable(survey.findings).includes('group');
  const next = canPlan ? hints.other('plan', target) : hints.other('restart');
  reportOutcome(account, { lines: [], next });
}

function describeAdoption(
  { members }: ClusterSurvey,
  findings: readonly Finding[],
  cluster: AdoptedCluster | null,
): Adoption {
  return {
    adopted: false,
    cluster,
    members,
    findings,
    strategies: cluster === null ? [] : listUsable(findings),
  };
}

function question(cluster: AdoptedCluster, isUpgradable: boolean): string {
  const carries = isUpgradable && ofAllNodes(cluster).files.length > 0;
  const files = carries ? ', and carry the listed files over in upgrades' : '';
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
  const terraform = await requireTerraformUse(account, request);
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
    `An adopted cluster named ${parsed.data} already exists. To adopt it again, first run: ${hints.other('release').text}`,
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

/** Two voters cannot spare one. */
function evenCount(count: number): readonly Finding[] {
  const tolerance = toleranceOf(count);
  if (count === 0 || count % 2 === 1 || tolerance > 0) return [];
  return [
    {
      kind: 'refused',
      reason: 'even-count',
      says: describeRefusal({ kind: 'even-count', count, tolerance }),
    },
  ];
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
