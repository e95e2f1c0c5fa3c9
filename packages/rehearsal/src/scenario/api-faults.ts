import type { LocalCloud } from '@moult/local-cloud';
import type { Fault } from '@moult/local-cloud/internal';
import type { Check } from '@moult/report/internal';
import type { RunRead } from '../watch/journal.js';
import { runToEnd } from './command-end.js';
import { createdOnceCheck, listCreated } from './created-once.js';
import { checkReplacementFirst } from './replacement-first.js';
import { type ScenarioResult, runOf, type Scenario, type ScenarioContext } from './scenario.js';
import { staleCheck, watchStale } from './stale-watch.js';
import { provedCheck } from './upgrade.js';

/** An EC2 API fault that is injected during the upgrade. */
interface ApiFaultScenario {
  readonly name: string;
  readonly says: string;
  readonly fault: Fault;
  /** Checks in addition to those that all API fault scenarios share. */
  readonly holds?: (run: RunRead) => readonly Check[];
}

const stories: readonly ApiFaultScenario[] = [
  {
    name: 'throttled-api',
    says: 'EC2 refuses every seventh call with RequestLimitExceeded; the upgrade still finishes',
    fault: {
      kind: 'error',
      name: 'throttled',
      operations: ['ec2:*'],
      percent: 15,
      code: 'RequestLimitExceeded',
    },
  },
  {
    name: 'stuck-detach',
    says: 'the first volume hangs in "detaching" for twenty seconds; the upgrade waits and does not force it',
    fault: { kind: 'stuck-detach', name: 'stuck', count: 1, seconds: 20 },
  },
  {
    name: 'no-capacity',
    says: 'the first three launches find no capacity; no node is taken down before its replacement runs',
    fault: { kind: 'capacity', name: 'no-capacity', count: 3 },
    holds: checkReplacementFirst,
  },
  {
    name: 'lost-answers',
    says: 'EC2 carries out every call, but a third of the responses to mutating calls are lost; nothing is created twice',
    fault: {
      kind: 'lost-response',
      name: 'lost',
      percent: 33,
      operations: [
        'RunInstances',
        'AttachVolume',
        'DetachVolume',
        'AssignPrivateIpAddresses',
        'CreateSnapshot',
        'TerminateInstances',
        'StopInstances',
        'CreateTags',
      ].map((action) => `ec2:${action}`),
    },
  },
];

/** One scenario for each EC2 API fault. */
export const apiFaults: readonly Scenario[] = stories.map((story) => ({
  name: story.name,
  says: story.says,
  nodes: 3,
  strategy: 'swap',
  where: 'local',
  expected: 'done',
  play: (stage) => playUnder(story, stage),
}));

async function playUnder(
  { fault, holds }: ApiFaultScenario,
  stage: ScenarioContext,
): Promise<ScenarioResult> {
  const { cloud } = stage;
  if (cloud === null) throw new Error('API faults can be injected only on the local cloud');
  const began = Date.now();
  cloud.faults.add(fault);
  const end = await runToEnd(stage.session, stage.commands.upgrade);
  const hit = hitCheck(cloud, fault);
  if (fault.name !== undefined) cloud.faults.remove(fault.name);
  const run = await runOf(stage);
  return {
    run,
    faults: faultsSince(cloud, began),
    checks: [
      provedCheck(end),
      hit,
      machinesCheck(stage, cloud),
      await checkCreatedOnce(stage, run),
      ...(run === null ? [] : (holds?.(run) ?? [])),
    ],
  };
}

/** The scenario in which EC2 reads lag up to three seconds behind writes. */
export const staleReads: Scenario = {
  name: 'stale-reads',
  nodes: 3,
  strategy: 'swap',
  where: 'local',
  expected: 'done',
  says: 'Describe calls may show the state of three seconds ago; the upgrade repeats nothing and loses nothing',
  staleReadsMs: 3_000,
  play: playStale,
};

async function playStale(stage: ScenarioContext): Promise<ScenarioResult> {
  const { cloud, session } = stage;
  if (cloud === null) throw new Error('API faults can be injected only on the local cloud');
  const over = new AbortController();
  const watched = watchStale(cloud, session.clients.ec2Reads, over.signal);
  const end = await runToEnd(session, stage.commands.upgrade).finally(() => over.abort());
  const run = await runOf(stage);
  return {
    run,
    faults: [],
    checks: [
      provedCheck(end),
      staleCheck(await watched),
      machinesCheck(stage, cloud),
      await checkCreatedOnce(stage, run),
    ],
  };
}

async function checkCreatedOnce(
  { session, created, description }: ScenarioContext,
  run: RunRead | null,
): Promise<Check> {
  const made = await listCreated(session.clients.ec2Reads, session.config.environment);
  return createdOnceCheck(made, {
    created,
    run,
    volumes: description.nodes.map(({ volumeId }) => volumeId),
  });
}

/** Checks that the injected fault occurred. Otherwise the scenario proves nothing. */
export function hitCheck({ faults }: Pick<LocalCloud, 'faults'>, fault: Fault): Check {
  const status = faults.list().find(({ name }) => name === fault.name);
  const hits = status?.hits ?? 0;
  return {
    name: 'the injected fault occurred',
    held: hits > 0 ? 'yes' : 'undecided',
    evidence: `${String(hits)} of ${String(status?.matched ?? 0)} matching calls were affected`,
  };
}

/** Checks that exactly one instance runs per node, not counting the clients' instance. */
export function machinesCheck(
  {
    description,
    service,
  }: {
    readonly description: Pick<ScenarioContext['description'], 'vpcId' | 'nodes'>;
    readonly service: Pick<ScenarioContext['service'], 'admit'>;
  },
  cloud: Pick<LocalCloud, 'machines'>,
): Check {
  const inVpc = cloud.machines().filter(({ vpcId }) => vpcId === description.vpcId);
  const running = inVpc.length - (service.admit === undefined ? 0 : 1);
  const wanted = description.nodes.length;
  return {
    name: 'exactly one instance runs per node',
    held: running === wanted ? 'yes' : 'no',
    evidence: `${String(running)} instances for ${String(wanted)} nodes`,
  };
}

/** The most fault marks on the timeline. More would make it unreadable. */
const mostMarks = 40;

/** The fault events since a given time, as marks for the timeline. */
export function faultsSince({ faults }: Pick<LocalCloud, 'faults'>, since: number): ScenarioResult['faults'] {
  const marks = faults
    .events()
    .map(({ time, fault, what }) => ({ at: Date.parse(time), node: null, says: `${fault}: ${what}` }))
    .filter(({ at }) => at >= since);
  const [next, ...rest] = marks.slice(mostMarks);
  if (next === undefined) return marks;
  // Adds a mark that counts the omitted faults, so that the timeline does not suggest that they stopped.
  const more = { ...next, says: `and ${String(1 + rest.length)} more that are not shown` };
  return [...marks.slice(0, mostMarks), more];
}
