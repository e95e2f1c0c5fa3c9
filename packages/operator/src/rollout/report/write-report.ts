import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { EC2Client } from '@aws-sdk/client-ec2';
import type { RunRecord } from '@moult/aws/internal';
import { renderHtml } from '@moult/report';
import {
  type Environment,
  type ImageFacts,
  printReport,
  type RunReport,
  type TerraformChange,
  type TestWrites,
} from '@moult/report/internal';
import {
  errorMessage,
  type Journal,
  keepsInstances,
  nothingYet,
  type Observation,
  type Plan,
  replay,
} from '@moult/rolling-upgrade/internal';
import type { WriteVerification } from '../verify-writes/write-verification.js';
import { withAppliedChanges } from './applied-changes.js';
import { describeImageFacts } from './image-facts.js';
import { extractEnd, extractImages, extractNodes } from './observed-nodes.js';
import { type RunBefore, readEarlierInitialState } from './run-before.js';
import { type CommandEnd, runReport } from './run-report.js';

/** The part of a report that depends on the kind of cluster. */
export interface ReportSource {
  /** The cluster's folder on this machine. */
  readonly folder: string;
  readonly ec2: EC2Client;
  /** The Terraform changes that this command applied. */
  readonly applied: readonly TerraformChange[];
  /** The release and the image that were deployed before this command. The nodes may not have run them. */
  from(plan: Plan): { readonly release: string | null; readonly imageId: string | null };
  environment(): Promise<Environment>;
  /** Observes the nodes. It tries again until each unhealthy member has failed `maxObservations` times. Default: a few times. */
  observe(maxObservations?: number): Promise<Observation>;
}

/** A run and its observations, at the point where the current command ended. */
export interface ReportedRun {
  readonly run: string;
  readonly plan: Plan;
  readonly journal: Pick<Journal, 'read'>;
  /** The nodes before the run; null if an earlier command began it. */
  readonly before: Observation | null;
  /** The nodes after the run; null if they were not observed since it ended. */
  readonly after: Observation | null;
  readonly ended: CommandEnd;
  readonly record: Pick<RunRecord, 'from' | 'keepsImage'>;
  /** The test writes of this command. */
  readonly testWrites: readonly TestWrites[];
  readonly verification?: Pick<WriteVerification, 'judge' | 'saveHistory'>;
}

/**
 * Writes a run's report as JSON and HTML, and returns the line to print. It never rejects, so that a failed report does not change the
 * command's result.
 */
export async function writeReport(
  source: ReportSource,
  run: ReportedRun,
  onResult: (fields: object) => void,
): Promise<string> {
  const folder = join(source.folder, 'reports', run.run);
  const [file, page] = [join(folder, 'report.json'), join(folder, 'report.html')];
  try {
    const earlier = run.before === null ? await readEarlierInitialState(file) : null;
    const report = await buildReport(source, run, earlier ?? (await readRunBefore(source, run)));
    await mkdir(folder, { recursive: true });
    await run.verification?.saveHistory(folder, report);
    await writeFile(file, printReport(report));
    await writeFile(page, renderHtml(report));
    onResult({ reports: [{ run: run.run, json: file, html: page }] });
    return `report: ${page}   and ${file}`;
  } catch (error) {
    return `no report was written: ${errorMessage(error)}`;
  }
}

/** The state before a run, from its first observation, or from its plan and record if an earlier command left no report here. */
async function readRunBefore(source: ReportSource, run: ReportedRun): Promise<RunBefore> {
  const { plan, before: seen } = run;
  const images =
    seen === null
      ? new Map(plan.moves.map(({ node, was }) => [node, was?.image ?? null]))
      : extractImages(plan.nodes, seen, plan.roots);
  const id = chooseImageBefore(
    run,
    [...images.values()].filter((one) => one !== null),
  );
  const named = [run.record.from, source.from(plan), { release: plan.release, imageId: plan.image.id }];
  return {
    release: id === null ? null : (named.find((one) => one?.imageId === id)?.release ?? id),
    image: id === null ? null : await describeImage(source.ec2, { id, name: id, version: '' }),
    nodes: seen === null ? null : extractNodes(plan.nodes, seen),
    terraform: seen === null || wasAppliedEarlier(source, plan, seen) ? null : [],
    images,
    testWrites: [],
  };
}

/** The image that most nodes ran, not counting those that had the target already. */
function chooseImageBefore({ plan, record }: ReportedRun, ran: readonly string[]): string | null {
  const count = (image: string): number => ran.filter((one) => one === image && one !== plan.image.id).length;
  const [commonest] = ran.toSorted((one, other) => count(other) - count(one));
  if (commonest !== undefined) return commonest;
  if (record.keepsImage === true) return plan.image.id;
  return plan.intent === 'upgrade' ? (record.from?.imageId ?? null) : null;
}

/** Whether the run rolls out a launch template that an earlier command applied, for example one that was then refused. */
function wasAppliedEarlier({ applied }: ReportSource, plan: Plan, { cloud }: Observation): boolean {
  if (keepsInstances(plan) || plan.strategy === 'group' || plan.intent === 'heal') return false;
  if (applied.some(({ address }) => address.startsWith('aws_launch_template.'))) return false;
  const replaced = cloud.instances.filter(({ id }) => plan.moves.some(({ from }) => from === id));
  return replaced.some(({ templateVersion }) => templateVersion !== plan.template.version);
}

async function buildReport(
  source: ReportSource,
  { run, plan, journal, after, ended, testWrites, verification }: ReportedRun,
  start: RunBefore,
): Promise<RunReport> {
  const seen = after ?? (await source.observe().catch(() => null));
  const entries = await journal.read(0);
  const end = seen === null ? null : extractEnd(plan, replay(nothingYet, entries), seen);
  const images = plan.nodes.map(({ name: node }) => ({
    node,
    before: start.images.get(node) ?? null,
    after: end?.images.get(node) ?? null,
  }));
  const report = runReport({
    run,
    plan,
    ended,
    entries,
    nodesBefore: start.nodes,
    releaseBefore: start.release,
    terraform: start.terraform === null ? null : withAppliedChanges(start.terraform, source.applied),
    nodesAfter: end?.nodes ?? null,
    images: { from: start.image, to: await describeImage(source.ec2, plan.image) },
    environment: await source.environment(),
    clients: verification?.judge(entries),
  });
  return { ...report, observed: { images, testWrites: [...start.testWrites, ...testWrites] } };
}

/** Describes an image for the report. Its digest and sources are known only if Moult built it, because they come from its tags. */
async function describeImage(
  ec2: EC2Client,
  { id, name, version }: Pick<ImageFacts, 'id' | 'name' | 'version'>,
): Promise<ImageFacts> {
  return (await describeImageFacts(ec2, id)) ?? { id, name, version, digest: null, base: null, sources: [] };
}
