import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterSpec } from '@moult/cluster-stack/internal';
import { onTestFinished, vi } from 'vitest';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { PlannedChange } from '../provisioned/terraform/messages.js';

/** How the fake Terraform behaves. */
export interface TerraformScript {
  /** The changes that every plan reports. */
  readonly changes?: readonly Pick<PlannedChange, 'type' | 'action'>[];
  /** ID of a state lock. Plans fail until `force-unlock` removes it. */
  readonly lockId?: string;
  /** The attributes that each in-place update changes. */
  readonly attributes?: readonly string[];
}

/** A session that runs the fake Terraform. */
export interface FakeTerraform {
  readonly session: ClusterSession;
  /** The folder that Terraform runs in. */
  readonly folder: string;
  /** The specs that configurations were synthesised from. */
  readonly specs: readonly ClusterSpec[];
  /** The subcommands that have run so far, such as `['init', 'plan']`. */
  readonly commands: () => readonly string[];
  /** Makes the following applies fail, or succeed again. */
  readonly failApplies: (fails: boolean) => void;
}

const script = `#!/bin/sh
[ "$1" = version ] || echo "$1" >>commands
case $1 in
plan)
  if [ -e lock ]; then cat lock; exit 1; fi
  cat changes ;;
show) cat shown ;;
apply) ! [ -e refused ] ;;
force-unlock) rm lock ;;
esac
`;

/** Replaces Terraform with a shell script until the current test ends. The script changes neither the state nor the account. */
export function fakeTerraform(
  session: ClusterSession,
  { changes = [], lockId, attributes = [] }: TerraformScript = {},
): FakeTerraform {
  const folder = join(session.folder, 'terraform');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'terraform'), script, { mode: 0o755 });
  writeFileSync(join(folder, 'changes'), changes.map(plannedChangeLine).join(''));
  writeFileSync(join(folder, 'shown'), shownPlan(changes, attributes));
  if (lockId !== undefined) writeFileSync(join(folder, 'lock'), lockErrorLine(lockId));
  vi.stubEnv('MOULT_TERRAFORM', join(folder, 'terraform'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const specs: ClusterSpec[] = [];
  const synthesise = (spec: ClusterSpec): string => {
    specs.push(spec);
    return folder;
  };
  const log = join(folder, 'commands');
  return {
    session: { ...session, release: { ...session.release, synthesise } },
    folder,
    specs,
    failApplies: (fails) =>
      fails ? writeFileSync(join(folder, 'refused'), '') : rmSync(join(folder, 'refused')),
    commands: () => (existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : []),
  };
}

function plannedChangeLine({ type, action }: Pick<PlannedChange, 'type' | 'action'>): string {
  const resource = { addr: `${type}.example`, resource_type: type };
  return `${JSON.stringify({ type: 'planned_change', change: { resource, action } })}\n`;
}

function shownPlan(changes: NonNullable<TerraformScript['changes']>, attributes: readonly string[]): string {
  if (attributes.length === 0) return '';
  const after = Object.fromEntries(attributes.map((name) => [name, 'new']));
  const shown = changes.map(({ type, action }) => ({
    address: `${type}.example`,
    change: { actions: [action], after },
  }));
  return `${JSON.stringify({ resource_changes: shown })}\n`;
}

function lockErrorLine(id: string): string {
  const detail = `Lock Info:\n  ID: ${id}\n  Who: grace@ops-1\n  Created: 2026-01-02 03:04:05.678 +0000 UTC\n`;
  const diagnostic = { severity: 'error', summary: 'Error acquiring the state lock', detail };
  return `${JSON.stringify({ type: 'diagnostic', diagnostic })}\n`;
}
