import { alarmReader, type ClientOptions } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import type { CheckOptions } from '../../account/settings/define-cluster.js';
import type { Frontend } from '../../messages/frontend.js';
import type { Reporter } from '../../messages/command-process.js';
import { cautionLine } from '../../messages/plan-lines.js';
import { alarmCheck } from './alarms.js';
import { approvalCheck, type Approver } from './approval.js';
import type { Gate } from './gate.js';
import { hookCheck, type HookSubject } from './hook.js';
import { describeWindowWait, maintenanceCheck } from './maintenance.js';
import { checksSchema } from './schema.js';

/** A command's checks, and everything that they need. */
export interface CheckSetup extends Pick<Approver, 'caller' | 'holder'> {
  /** The `checks` setting of `moult.config.ts`. It is validated only when used, so that a mistake in it never blocks a repair. */
  readonly given: unknown;
  readonly subject: HookSubject;
  readonly client: ClientOptions;
  readonly frontend: Frontend;
}

/**
 * Validates the `checks` setting of `moult.config.ts`. Undefined counts as empty.
 * @throws {CommandFailed} (1) with every mistake.
 */
export function parseChecks(given: unknown): CheckOptions {
  // Converting to JSON and back drops keys whose value is undefined, and the checks that an environment sets to `false`.
  const text = JSON.stringify(given ?? {}, (key, value: unknown) =>
    value === false && (key === 'alarms' || key === 'maintenance') ? undefined : value,
  );
  const parsed = checksSchema.safeParse(JSON.parse(text));
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map(({ path, message }) => {
    const key = path.map((part) => (typeof part === 'number' ? `[${String(part)}]` : `.${String(part)}`));
    return `checks${key.join('')} in moult.config.ts ${message}.`;
  });
  throw CommandFailed.of('invalid-definition', 1, problems);
}

/**
 * Creates the configured checks, in the order in which they run. Hooks come after maintenance windows and alarms, so that a hook mutes a
 * node's alerts only once its replacement may begin.
 * @throws {CommandFailed} (1) if the configuration is invalid.
 */
export function configuredChecks(setup: CheckSetup | undefined): readonly Gate[] {
  if (setup === undefined) return [];
  const { hooks = [], approval = 'none', alarms = false, maintenance = false } = parseChecks(setup.given);
  const { folder: cwd, openPrompt } = setup.frontend;
  return [
    ...(maintenance === false ? [] : [maintenanceCheck(maintenance)]),
    ...(alarms === false ? [] : [alarmCheck(alarms, alarmReader(setup.client))]),
    ...hooks.map((hook) => hookCheck(hook, setup.subject, { cwd, env: setup.client.variables?.() })),
    ...(approval === 'none' ? [] : [approvalCheck(approval, { ...setup, openPrompt })]),
  ];
}

/**
 * Returns whether the operator's IAM policy must allow reading CloudWatch alarms, according to the `checks` setting.
 * @throws {CommandFailed} (1) if the configuration is invalid.
 */
export function alarmScope(given: unknown): { readonly readsAlarms?: true } {
  return parseChecks(given).alarms === undefined ? {} : { readsAlarms: true };
}

/**
 * Warns in a plan that its change would wait for a maintenance window. `bakeMs` is the bake time of its first step.
 * @throws {CommandFailed} (1) if the configuration is invalid.
 */
export function sayWindowWait(
  { checks, now, say }: Pick<Reporter, 'now' | 'say'> & { readonly checks?: CheckSetup },
  bakeMs?: number,
): void {
  const { maintenance } = parseChecks(checks?.given);
  for (const line of describeWindowWait(maintenance, now().getTime(), bakeMs)) say(cautionLine(line));
}
