import {
  confirmFailureMs,
  type MemberProblem,
  type ObservedMember,
  type ObservedService,
} from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, ServiceDefinition, UnitDiagnostics } from '@moult/service';
import { addSystemErrors, classifyEvidence, findUnfinishedStart } from './classify-evidence.js';
import { readUnitEvidence } from './unit-evidence.js';

/** A run inspects a member once it has been unhealthy for this long (ms). Most replacements end sooner. */
const delayMs = 15_000;

/** The time (ms) from the start of one inspection to that of the next. */
const intervalMs = 10_000;

/** The last inspection of a member that has been unhealthy since. */
interface Inspection {
  dueAt: number;
  /** Safety rule: findings expire, so that no single inspection can confirm a failure. */
  expiresAt: number;
  problems: readonly MemberProblem[];
}

/** Finds the causes that a driver cannot see, in the logs and on the disks of unhealthy members. */
export class MemberInspector {
  readonly #connection: ClusterConnection;
  readonly #units: readonly UnitDiagnostics[];
  readonly #inspections = new Map<string, Inspection>();

  constructor(
    { name, provisioning }: Pick<ServiceDefinition, 'name' | 'provisioning'>,
    connection: ClusterConnection,
  ) {
    const units = provisioning?.diagnostics ?? [
      { unit: name, error: /\b(error|fatal|panic)\b/i, signatures: [] },
    ];
    this.#units = units.map(addSystemErrors);
    this.#connection = connection;
  }

  /** Inspects the unhealthy members among `nodes` now, and adds their problems. */
  readonly inspect = async (seen: ObservedService, nodes: readonly string[]): Promise<ObservedService> => {
    const members = seen.members.map(async (member) =>
      isHealthy(member) || !nodes.includes(member.node)
        ? member
        : addProblems(member, await this.#findProblems(member.node)),
    );
    return { ...seen, members: await Promise.all(members) };
  };

  /** Adds the problems that are known so far. It inspects in the background, because a slow observation would count as stale. */
  readonly addKnownProblems = (seen: ObservedService): ObservedService => {
    const members = seen.members.map((member) => {
      if (!isHealthy(member)) return addProblems(member, this.#refresh(member.node));
      this.#inspections.delete(member.node);
      return member;
    });
    return { ...seen, members };
  };

  #refresh(node: string): readonly MemberProblem[] {
    const { now } = this.#connection;
    const inspection = this.#inspections.get(node) ?? { dueAt: now() + delayMs, expiresAt: 0, problems: [] };
    this.#inspections.set(node, inspection);
    const at = now();
    if (at >= inspection.dueAt) {
      inspection.dueAt = Infinity;
      void this.#findProblems(node).then((problems) =>
        Object.assign(inspection, { problems, dueAt: at + intervalMs, expiresAt: at + confirmFailureMs }),
      );
    }
    return at < inspection.expiresAt ? inspection.problems : [];
  }

  async #findProblems(node: string): Promise<readonly MemberProblem[]> {
    const { run } = this.#connection;
    if (run === undefined) return [];
    try {
      const secrets = await readKnownSecrets(this.#connection);
      const units = await Promise.all(
        this.#units.map(async (unit) => ({ unit, evidence: await readUnitEvidence(run, node, unit) })),
      );
      const faults = units.flatMap(({ unit, evidence }) => {
        const problem = classifyEvidence(evidence, unit, secrets);
        return problem?.kind === 'crashing' ? { ...problem, restarts: evidence.restarts } : (problem ?? []);
      });
      const problems =
        faults.length > 0
          ? faults
          : units.flatMap(({ unit, evidence }) => findUnfinishedStart(evidence, unit) ?? []);
      // The units of a node share its disks, so each kind is reported once.
      return problems.filter((one) => one === problems.find(({ kind }) => kind === one.kind));
    } catch {
      // A node that cannot be inspected shows nothing, so its member keeps the driver's report.
      return [];
    }
  }
}

/** The values of the secrets that Moult logs in with, which are removed from quoted logs. */
export async function readKnownSecrets(connection: ClusterConnection): Promise<readonly string[]> {
  // A monitoring role may not read the operator-only secrets.
  const operatorOnly = await connection.operatorOnly?.().catch(() => undefined);
  return [...(await connection.secrets()).values(), ...(operatorOnly?.values() ?? [])];
}

function isHealthy({ answer }: ObservedMember): boolean {
  return answer.kind === 'answered' && answer.healthy;
}

function addProblems(member: ObservedMember, found: readonly MemberProblem[]): ObservedMember {
  const { answer } = member;
  const { problems = [] } = answer;
  // A recent start explains only a member of which the driver knows nothing.
  const isUnexplained = answer.kind === 'silent' && answer.heard === undefined && problems.length === 0;
  const added = found.filter(
    (one) => (isUnexplained || one.kind !== 'catching-up') && !problems.some(({ kind }) => kind === one.kind),
  );
  if (added.length === 0) return member;
  return { ...member, answer: { ...answer, problems: [...added, ...problems] } };
}
