import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { importKeyPair, newLoginKey, type LoginKey, tagKeys } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { ClusterSession, AccountSession } from '../../provisioned/session/cluster-session.js';
import type { Config } from '../../account/settings/config.js';
import { type SessionOptions, openSession } from '../../provisioned/session/open-session.js';
import { CommandFailed } from '@moult/service';
import { neverInterrupted } from '../../messages/interrupts.js';
import { pollForLastAnswer } from '../../account/last-answer.js';
import { runProvisioned as destroy } from '../destroy/run.js';
import { resourceLines, listClusterResources } from '../destroy/cluster-resources.js';
import { removeEnvironment } from '../destroy/remove-environment.js';
import { requireProvisioning } from '../../provisioned/release/desired-deployment.js';
import { admitSession } from '../../provisioned/session/admit-session.js';

/** A throwaway environment and its SSH key. */
export interface Throwaway {
  readonly session: ClusterSession;
  readonly login: LoginKey;
}

/** How to log in to a kept environment, and how to remove it. */
export interface KeptEnvironment {
  readonly environment: string;
  /** The SSH user of the environment's instances. */
  readonly loginUser: string;
  /** File of the private key, which exists nowhere else. */
  readonly identity: string;
  /** Commands to print for the operator. */
  readonly commands: Readonly<Record<'status' | 'destroy', string>>;
}

/** An open throwaway environment. The caller must call `keep` or `remove`. */
export interface OpenThrowaway extends Throwaway {
  /** Keeps the environment, and saves its SSH key. */
  readonly keep: () => Promise<KeptEnvironment>;
  /** Removes everything, even if interrupted. Rejects with a CommandFailed if resources are left. */
  readonly remove: (how?: Removal) => Promise<void>;
}

/**
 * How an environment is removed. `destroy`, the default, runs that command first. `by-tags` deletes tagged resources without Terraform,
 * which saves about 20 s.
 */
type Removal = 'destroy' | 'by-tags';

/** Generates a unique environment name. */
export function throwawayName(): string {
  return `test-${randomBytes(4).toString('hex')}`;
}

/**
 * Derives a throwaway environment's configuration, without DNS records or address reservations: `sweep` cannot find either by tags, and the
 * records would overwrite production's. Pure.
 */
export function throwawayConfig(from: Config, environment: string, expires: string): Config {
  const config: { -readonly [Key in keyof Config]: Config[Key] } = {
    ...from,
    environment,
    keyPair: environment,
    expires,
  };
  // The cluster name is dropped, because the previous release, which creates the cluster in `test-upgrade`, may not support cluster names.
  delete config.cluster;
  delete config.hostedZone;
  delete config.domain;
  delete config.reserveAddresses;
  return config;
}

/** Opens a new environment, which a sweep may remove after `lifeMs` even if this process dies. Rejects if it cannot be opened. */
export async function openThrowaway(
  parts: SessionOptions,
  lifeMs: number,
  environment: string = throwawayName(),
): Promise<OpenThrowaway> {
  const expires = new Date(Date.now() + lifeMs).toISOString();
  const login = newLoginKey(environment);
  const config = throwawayConfig(parts.config, environment, expires);
  const auth = { kind: 'key', privateKey: login.privateKey } as const;
  // If the user configured a cluster name, suggested commands pass `--cluster` to override it, because a throwaway cluster is named after
  // its service.
  const named = parts.config.cluster === undefined ? {} : { '--cluster': parts.release.service.name };
  const session = await openSession({
    ...parts,
    config,
    // Hooks, alarms and approvals are disabled, because they are meant for the real cluster.
    checks: undefined,
    auth,
    hints: parts.hints.within(environment, { '--key-pair': environment, ...named }),
    lifetime: { kind: 'throwaway', expires },
  });
  const close = async (): Promise<void> => session[Symbol.asyncDispose]();
  const safePoint = `when all resources of ${environment} are removed`;
  const throwaway: OpenThrowaway = {
    session,
    login,
    keep: () => keep({ session, login }).finally(close),
    remove: (how = 'destroy') =>
      parts.interrupts.until(safePoint, () => removeAndVerify(session, how)).finally(close),
  };
  session.say(`throwaway environment ${environment}, until ${expires}`);
  try {
    await importKeyPair(session.clients.ec2Reads, {
      name: environment,
      publicKey: login.publicKey,
      tags: { ...parts.release.stack?.tags, [tagKeys.environment]: environment, [tagKeys.expires]: expires },
    });
  } catch (error) {
    sayFailed(session, error);
    await throwaway.remove();
    throw error;
  }
  return throwaway;
}

/** Prints the failure immediately, so that an error during cleanup cannot hide it. */
export function sayFailed({ say }: Pick<ClusterSession, 'say'>, error: unknown): void {
  say(`failed: ${errorMessage(error)}`);
}

/** Keeps a throwaway environment: saves its SSH private key, which exists nowhere else, and returns the commands for using it. */
async function keep({ session, login }: Throwaway): Promise<KeptEnvironment> {
  const { environment } = session.config;
  const folder = dirname(session.folder);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const identity = join(folder, 'key');
  await writeFile(identity, login.privateKey, { mode: 0o600 });
  const hints = session.hints.within(environment, { '--key-pair': environment, '--identity-file': identity });
  return {
    environment,
    identity,
    loginUser: requireProvisioning(session.release).loginUser,
    commands: { status: hints.other('status').text, destroy: hints.other('destroy', '--yes').text },
  };
}

/** Destroys the environment as a user would, removes leftover resources, and verifies that none remain. */
async function removeAndVerify(session: ClusterSession, how: Removal): Promise<void> {
  const { environment } = session.config;
  // Cleanup ignores interrupts. If the process is killed, a sweep removes the rest.
  const uninterrupted: ClusterSession = { ...session, interrupts: neverInterrupted() };
  const { clients, stateBucket, say } = session;
  const { second: signal } = uninterrupted.interrupts;
  const target = { clients, stateBucket, environment, cluster: null, say, signal };
  try {
    if (how === 'destroy')
      await destroy({
        session: await admitSession(uninterrupted, 'delete-data'),
        confirm: () => Promise.resolve(true),
      });
  } catch (error) {
    const because = errorMessage(error);
    say(`destroy failed (${because}); removing all resources with the tags of ${environment} instead`);
  }
  await removeEnvironment(target);
  const left = await listLeftoverResources(session);
  if (left.length === 0) {
    say(`no resources of ${environment} are left`);
    return;
  }
  throw CommandFailed.of(
    'leftover-resources',
    3,
    `Leftover resources of ${environment}: ${left.join(', ')}.`,
    session.hints.other('sweep'),
  );
}

/** How long (ms) EC2 may still list deleted resources. */
const shownMs = 20_000;

async function listLeftoverResources(session: AccountSession): Promise<readonly string[]> {
  const { environment } = session.config;
  return pollForLastAnswer(
    async () => resourceLines(await listClusterResources(session, { environment, cluster: null })),
    (left) => left.length === 0,
    { what: 'the deletion of all resources', everyMs: 1_000, deadlineMs: shownMs },
  );
}
