import {
  describeProblems,
  type Fact,
  listProblems,
  nodeOfSubject,
  type Plan,
  type RunEvent,
  type ObservedService,
  type StepName,
} from '@moult/rolling-upgrade/internal';
import { leadershipOf } from './leadership.js';
import { renameRoles, renameRolesInMessage, type RoleNames } from './role-names.js';
import { clock } from './run-lines.js';
import { Reminders, WaitLines } from './wait-lines.js';

/** A member that the run has not stopped is reported after it was unhealthy for this time (ms), which outlasts an election. */
const unhealthyMs = 5_000;

/** The steps that get a line when they pass. */
const milestones: Partial<Record<StepName, string>> = {
  'test-replacement': 'the new system passed its boot test',
  'take-down': 'stopped',
  'enter-standby': 'in standby, and still a voter',
  'terminate-successor': 'it has no successor any more',
  'exit-standby': '✓ in service again',
  'run-script': 'the script has succeeded',
  reboot: 'rebooted',
  prove: '✓ healthy',
  'remove-member': '✓ removed from the cluster',
  'rebuild-member': 'rejoins as a new member',
  'convert-data': 'the data is converted',
  'copy-data': 'every member has the converted data',
  'restore-data': 'the data from before the conversion is restored',
};

/** Renders a run in a few lines per node. Long waits, failed calls, unhealthy members, checks and halts add lines. */
export class ShortProgress {
  readonly #roles: RoleNames;
  /** The nodes that are expected to be unhealthy. */
  readonly #out: Set<string>;
  /** The nodes that have no instance to stop. */
  readonly #absent: readonly string[];
  /** Whether the run's nodes leave the cluster. */
  readonly #isShrink: boolean;
  /** The nodes that were last shown as unhealthy. */
  readonly #unhealthy = new Set<string>();
  /** When each unhealthy member is shown next. */
  readonly #reminders = new Reminders();
  readonly #waits: WaitLines;
  /** The name of each node's successor in an Auto Scaling group. */
  readonly #successors = new Map<string, string>();
  #members: ObservedService['members'] = [];
  #leader: string | null = null;
  #start: number | undefined;
  #now = 0;

  constructor({ moves, resize }: Plan, roles: RoleNames) {
    this.#isShrink = resize !== undefined && resize.to < resize.from;
    this.#roles = roles;
    this.#waits = new WaitLines(roles);
    this.#absent = moves.flatMap(({ node, from }) => (from === null ? node : []));
    this.#out = new Set(this.#absent);
  }

  /** Returns the lines for an event. `details` are its lines in the full output. */
  render(event: RunEvent, details: readonly string[]): readonly string[] {
    this.#now = Math.max(this.#now, event.kind === 'recorded' ? event.entry.at : event.at);
    this.#start ??= this.#now;
    const unpadded = details.map((line) => line.replaceAll(/ {3,}/g, '  '));
    const waits = this.#waits.render(event).map(({ subject, text }) => this.#format(subject, text));
    switch (event.kind) {
      case 'looked':
        return this.#describeMembers(event.service);
      case 'recorded':
        return this.#describeFact(event.entry.fact) ?? this.#renameReason(event.entry.fact, unpadded);
      case 'waiting':
        return waits;
      case 'answered':
        if (event.outcome.kind === 'again') return waits;
        return isRoutineCall(event) ? [] : unpadded;
      case 'blind':
        return unpadded;
    }
  }

  /** Null if the fact is shown as in the full output. */
  #describeFact(fact: Fact): readonly string[] | null {
    if (fact.kind === 'effect-intended' && ['take-down', 'remove-member'].includes(fact.step))
      this.#out.add(fact.subject);
    if (fact.kind !== 'step-passed') return null;
    const { subject, step } = fact;
    if (step === 'identify-successor') return [this.#format(subject, this.#introduceSuccessor(fact))];
    const text = milestones[step];
    if (text === undefined || (step === 'take-down' && this.#absent.includes(subject))) return [];
    if (step !== 'prove') return [this.#format(subject, text)];
    return [this.#format(subject, this.#concludeNode(subject, text))];
  }

  /** A successor is expected to be unhealthy while it joins. */
  #introduceSuccessor({ subject, says, result }: Extract<Fact, { kind: 'step-passed' }>): string {
    const name = String(result?.['name']);
    this.#successors.set(subject, name);
    this.#out.add(name);
    return says;
  }

  #concludeNode(node: string, text: string): string {
    if (this.#isShrink) return '✓ the cluster is healthy without it';
    const member = this.#successors.get(node) ?? node;
    this.#out.delete(member);
    return (member === node ? text : `✓ ${member} votes, and has the data`) + this.#describeVersion(member);
  }

  /** Only a repeated step has the engine's reason. The reason of a pause or a check is a user's text. */
  #renameReason(fact: Fact, lines: readonly string[]): readonly string[] {
    if (fact.kind !== 'step-reopened') return lines;
    const { because } = fact;
    return lines.map((line) => line.replace(because, () => renameRolesInMessage(because, this.#roles)));
  }

  #describeVersion(name: string): string {
    const answer = this.#members.find(({ node }) => node === name)?.answer;
    return answer?.kind === 'answered' ? `, version ${answer.version}` : '';
  }

  #describeMembers(service: ObservedService): readonly string[] {
    this.#members = service.members;
    const lines = service.members.flatMap(({ node, answer }) => {
      if (this.#out.has(node) || (answer.kind === 'answered' && answer.healthy)) {
        this.#reminders.forget((key) => key === node);
        return this.#unhealthy.delete(node) && !this.#out.has(node)
          ? [this.#format(node, 'healthy again')]
          : [];
      }
      const span = this.#reminders.measure(node, this.#now, unhealthyMs);
      const state = answer.kind === 'answered' ? 'unhealthy' : 'unreachable';
      if (span === null) return [];
      this.#unhealthy.add(node);
      const cause =
        answer.problems === undefined ? '' : `: ${describeProblems(listProblems({ node, answer }))}`;
      return [this.#format(node, `${state} for ${span}${cause}`)];
    });
    const { leader } = leadershipOf(service);
    if (leader === null || leader === this.#leader) return lines;
    this.#leader = leader;
    return [...lines, this.#format(leader, renameRoles('is the leader', this.#roles))];
  }

  #format(subject: string, text: string): string {
    return `${clock(this.#now - (this.#start ?? 0))}  ${nodeOfSubject(subject) ?? 'cluster'}  ${text}`;
  }
}

/** Whether a call of the service has succeeded. An optional one that has failed is done too, but was `skipped`. */
function isRoutineCall({ effect, outcome }: Extract<RunEvent, { readonly kind: 'answered' }>): boolean {
  return effect.kind === 'service-call' && outcome.kind === 'done' && outcome.result['skipped'] === undefined;
}
