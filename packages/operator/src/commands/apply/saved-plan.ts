import { CommandFailed } from '@moult/service';
import { z } from 'zod';
import type { NextStep } from '@moult/service/internal';
import { digestOf } from '../../definition/resolved.js';
import { readJsonFile, writeJsonFile } from '../../definition/stored-json.js';
import type { StackState } from '../../provisioned/session/stack-state.js';

/**
 * The inputs of a plan, which must be unchanged when it is applied. The current leader and the operator are not included, because they do
 * not affect its outcome.
 */
export interface PlanBasis {
  /** The cluster's identity, as `ACCOUNT/REGION/ENVIRONMENT/CLUSTER`. */
  readonly cluster: string;
  /** A digest of the resolved definition. */
  readonly definition: string;
  readonly image: string;
  /** A digest of Terraform's state, or of the last run of an adopted cluster. */
  readonly state: string | null;
  /** The ids of the cluster's instances, sorted. */
  readonly instances: readonly string[];
  /** The CIDR block that may open SSH, and a digest of the rest of the stack and of the deployment record. */
  readonly ssh?: { readonly cidr: string; readonly rest: string };
}

const schema = z.object({
  version: z.literal(1),
  basis: z.object({
    cluster: z.string(),
    definition: z.string(),
    image: z.string(),
    state: z.string().nullable(),
    instances: z.array(z.string()),
    ssh: z.object({ cidr: z.string(), rest: z.string() }).exactOptional(),
  }),
});

const subjects: Readonly<Record<Exclude<keyof PlanBasis, 'ssh'>, string>> = {
  cluster: 'The account, region, environment or cluster',
  definition: 'The definition',
  image: 'The image',
  state: "The cluster's state",
  instances: 'The set of instances',
};

/** Saves the inputs of a plan, which `apply` compares, and the plan itself for reviewers. This is a stored format. */
export function savePlan(path: string, basis: PlanBasis, plan: unknown): Promise<void> {
  return writeJsonFile(path, { version: 1, basis, plan });
}

/**
 * Reads the inputs that a saved plan was made from.
 * @throws {CommandFailed} (1) if the file is missing or is not a saved plan.
 */
export async function readSavedPlan(path: string): Promise<PlanBasis> {
  const saved = await readJsonFile(path, schema, 'a saved plan');
  if (saved !== null) return saved.basis;
  throw CommandFailed.ofInput(`There is no saved plan ${path}. Save one with plan --out.`);
}

/** Describes a stack for {@link ignoreMovedSsh}. Resources count by id, because every refresh may rewrite their attributes. Pure. */
export function describeSshRule(state: StackState | null, record: unknown): Pick<PlanBasis, 'ssh'> {
  if (state?.description?.choices === undefined) return {};
  const { operatorCidr: cidr, operatorFrom: _, ...choices } = state.description.choices;
  return {
    ssh: { cidr, rest: digestOf([{ ...state.description, choices }, [...state.ids].sort(), record]) },
  };
}

/** Returns `now` with the planned state if SSH was opened to another address, as by a scheduled backup, and nothing else was applied. Pure. */
export function ignoreMovedSsh({ ssh, state }: PlanBasis, now: PlanBasis): PlanBasis {
  return ssh?.cidr !== now.ssh?.cidr && ssh?.rest === now.ssh?.rest ? { ...now, state } : now;
}

/**
 * Refuses a plan whose inputs have changed. Safety rule: only the reviewed change is applied. `next` is the command that plans again.
 * @throws {CommandFailed} (4) naming each input that has changed.
 */
export function refuseStalePlan(planned: PlanBasis, now: PlanBasis, next: NextStep): void {
  const keys = Object.keys(subjects) as (keyof typeof subjects)[];
  const changed = keys.filter((key) => String(planned[key]) !== String(now[key]));
  if (changed.length === 0) return;
  const sentences = changed.map((key) => `${subjects[key]} has changed since the plan was made.`);
  throw CommandFailed.of('stale-plan', 4, [...sentences, 'Nothing was applied.'], next);
}
