import { type LaunchSource, parseLaunchSource } from '@moult/aws/internal';
import type { Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { shellWord } from '../../messages/shell-word.js';

/** The options that name the source of the successors. */
export interface GroupOptions {
  /** The version of the group's launch template. */
  readonly templateVersion?: number | string | undefined;
  /** The name of the group's launch configuration. */
  readonly launchConfiguration?: string | undefined;
}

/** The source that an operator has named. A version belongs to whichever template the group has. */
export type GroupRequest = { readonly version: string } | { readonly configuration: string };

/**
 * Reads the source of the successors from a command's options. Null if they name none.
 * @throws {CommandFailed} (1) if they name several targets, or an invalid version.
 */
export function readGroupRequest(
  options: GroupOptions & { readonly image?: string | undefined },
): GroupRequest | null {
  const { image, templateVersion, launchConfiguration: configuration } = options;
  if ([image, templateVersion, configuration].filter((one) => one !== undefined).length > 1)
    throw CommandFailed.ofInput('Use only one of --image, --template-version and --launch-configuration.');
  if (templateVersion === undefined) return configuration === undefined ? null : { configuration };
  const version = String(templateVersion);
  if (/^[1-9]\d*$/.test(version)) return { version };
  throw CommandFailed.ofInput(
    `--template-version must be a version number, not ${version}, because an alias may change during the run.`,
  );
}

/** The launch source that a request means in a group whose source is `current`. Pure. */
export function resolveRequest(request: GroupRequest, current: LaunchSource): LaunchSource {
  return 'configuration' in request
    ? request
    : { ...request, template: 'template' in current ? current.template : 'of the group' };
}

/** The request of a plan; null if it has another strategy. Pure. */
export function findPlannedRequest(plan: Plan | null): GroupRequest | null {
  if (plan?.scalingGroup === undefined) return null;
  const source = parseLaunchSource(plan.scalingGroup.source);
  return 'configuration' in source ? source : { version: source.version };
}

/** The option that makes a request. Pure. */
export function formatRequest(request: GroupRequest): string {
  return 'configuration' in request
    ? `--launch-configuration ${shellWord(request.configuration)}`
    : `--template-version ${request.version}`;
}

/** Whether a plan carries out a request. Pure. */
export function isPlannedRequest(plan: Plan | null, request: GroupRequest): boolean {
  const planned = findPlannedRequest(plan);
  return planned !== null && formatRequest(planned) === formatRequest(request);
}
