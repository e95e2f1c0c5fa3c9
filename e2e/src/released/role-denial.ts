import type { Laboratory } from '@moult/laboratory';
import { expect } from 'vitest';
import type { TeamFolder } from '../own-cluster/team-folder.js';

/** Expects the output of a plan whose only change in Terraform is the denial that the roles of released commits lack. */
export function expectOnlyRoleDenial(said: string): void {
  expect(said).toMatch(/^terraform: 1 to change\n +update aws_iam_role_policy\./m);
}

/** Applies that denial if it is still missing, and expects that this replaces no instance and leaves an empty plan. */
export async function applyRoleDenial(team: TeamFolder, lab: Laboratory, environment = 'dev'): Promise<void> {
  const instances = await lab.instances(environment);
  await team.moult(`apply ${environment} --yes`);
  expect(await lab.instances(environment)).toEqual(instances);
  // Exit code 0: the plan is empty.
  await team.moult(`plan ${environment}`);
}
