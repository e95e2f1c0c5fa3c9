import { leadershipOf, printedPlan, summariseHalt, WaitLines } from '@moult/operator/internal';
import {
  type Fact,
  nodeOfSubject,
  type ObservedService,
  type RunEvent,
  type StepName,
} from '@moult/rolling-upgrade/internal';
import type { ServiceDefinition } from '@moult/service';

/** The steps that appear in the short output, each with a function that formats its line from the step's result text. */
const milestones: Partial<Record<StepName, (says: string) => string>> = {
  'test-replacement': (says) => `new instance ready: ${says}`,
  'take-down': () => 'stopped; its volume and address move to the new instance',
  prove: () => 'back in the cluster: healthy and caught up',
  'check-data': (says) => `data checked: ${says}`,
  'convert-data': (says) => `data converted: ${says}`,
  'copy-data': (says) => `data copied: ${says}`,
  'restore-data': (says) => `data restored: ${says}`,
};

const resizeMilestones: typeof milestones = {
  'promote-member': () => 'has copied its data and joined the cluster',
  'remove-member': () => 'has left the cluster; its volume is kept',
};

/** Reduces runs to the plan, a few lines per node, elections, waits and halts. The creation of a cluster shows only the last two. */
export class RunSummary {
  readonly #roles: ServiceDefinition['roleNames'];
  #waits: WaitLines;
  #isUpgrade = false;
  #milestones = milestones;
  #leader: string | null = null;
  #isElecting = false;
  /** A data conversion stops all members on purpose, which is not an election. */
  #isConverting = false;

  constructor(roles?: ServiceDefinition['roleNames']) {
    this.#roles = roles;
    this.#waits = new WaitLines(roles);
  }

  /** The lines for a wait that is long, or whose cause is a member's fault. It needs every event of a run. */
  describeWaits(event: RunEvent): readonly string[] {
    if (event.kind === 'recorded' && event.entry.fact.kind === 'plan-accepted')
      this.#waits = new WaitLines(this.#roles);
    return this.#waits.render(event).map(({ subject, text }) => `${subjectName(subject)}  ${text}`);
  }

  /** The lines for a journal entry. */
  recorded(fact: Fact): readonly string[] {
    if (fact.kind === 'plan-accepted') {
      this.#isUpgrade = fact.plan.forms === 'no';
      this.#milestones = fact.plan.resize ? resizeMilestones : milestones;
      const { service, serviceVersion } = fact.plan;
      return this.#isUpgrade
        ? [...printedPlan(fact.plan), `planned version: ${service.name} ${serviceVersion}`]
        : [];
    }
    if (fact.kind === 'halted') {
      const { subject, step } = fact.halt;
      return [`${subjectName(subject)}  halted at ${step}: ${summariseHalt(fact.halt, this.#roles)}`];
    }
    if ('step' in fact && fact.step === 'convert-data') this.#isConverting = fact.kind !== 'step-passed';
    if (fact.kind !== 'step-passed' || !this.#isUpgrade) return [];
    const text = this.#milestones[fact.step]?.(fact.says);
    return text === undefined ? [] : [`${subjectName(fact.subject)}  ${text}`];
  }

  /** The lines for an observation of the members. */
  observed(service: ObservedService): readonly string[] {
    if (this.#isConverting) return [];
    const { leader, term, isElecting = false } = leadershipOf(service);
    const wasElecting = this.#isElecting;
    const previous = this.#leader;
    this.#isElecting = isElecting;
    if (!isElecting) this.#leader = leader ?? previous;
    if (!this.#isUpgrade) return [];
    if (isElecting) return wasElecting ? [] : ['electing a leader'];
    const isNews = wasElecting || (previous !== null && leader !== previous);
    return leader !== null && isNews ? [describeLeader(leader, term)] : [];
  }
}

/** `term` is 0 for a service that reports no terms. */
function describeLeader(leader: string, term: number | null): string {
  return term === 0 ? `${leader} is the leader` : `${leader} is the leader (term ${String(term)})`;
}

function subjectName(subject: string): string {
  return nodeOfSubject(subject) ?? 'cluster';
}
