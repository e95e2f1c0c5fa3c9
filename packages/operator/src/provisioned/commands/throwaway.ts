import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { importKeyPair, newLoginKey, type LoginKey, tagKeys } from '@moult/aws';
import { errorMessage } from '@moult/rolling-upgrade';
import type { ClusterSession } from '../session/cluster-session.js';
import type { Config } from '../../config/config.js';
import { type SessionOptions, openSession } from '../session/open-session.js';
import { CommandFailed } from '@moult/service';
import { neverInterrupted } from '../../program/interrupts.js';
import { lastAnswer } from '../../program/last-answer.js';
import { destroy } from './destroy.js';
import { resourceLines, listClusterResources } from './cluster-resources.js';
import { removeEnvironment } from './remove-environment.js';
import { provisioningOf } from '../release/cluster-release.js';

/** A throwaway environment and the key to it. */
export interface Throwaway {
  readonly session: ClusterSession;
  readonly login: LoginKey;
}

/** How to get into an environment that was kept, and how to be rid of it. */
export interface KeptEnvironment {
  readonly environment: string;
  /** Who logs in to its machines. */
  readonly loginUser: string;
  /** File of the private key, which exists nowhere else. */
  readonly identity: string;
  /** Commands as a person types them. */
  readonly commands: Readonly<Record<'status' | 'destroy', string>>;
}

/** A throwaway environment that is there. Whoever opened it ends it, in one of two ways. */
export interface OpenThrowaway extends Throwaway {
  /** Leaves everything as it is. */
  readonly keep: () => Promise<KeptEnvironment>;
  /** Removes everything, interrupted or not. Rejects with a CommandFailed when something is left. */
  readonly remove: (how?: Removal) => Promise<void>;
}

/** `destroy`, the default, runs the command of that name first. `by-tags` does not start Terraform, which saves about 20 s. */
type Removal = 'destroy' | 'by-tags';

/** A name that no other environment has. */
export function throwawayName(): string {
  return `test-${randomBytes(4).toString('hex')}`;
}

/**
 * The configuration of a throwaway environment: that of the one it stands for, without what others rely on there. A record would be
 * production's, and records and reservations in a company's network have no tag by which a sweep finds them. Pure.
 */
export function throwawayConfig(from: Config, environment: string, expires: string): Config {
  const config: { -readonly [Key in keyof Config]: Config[Key] } = {
    ...from,
    environment,
    keyPair: environment,
    expires,
  };
  // The previous release, which creates the cluster in `test-upgrade`, may predate cluster names.
  delete config.cluster;
  delete config.hostedZone;
  delete config.domain;
  delete config.reserveAddresses;
  return config;
}

/** Opens a new environment, which a sweep may remove after `lifeMs`, whatever becomes of us. Rejects when there is none then. */
export async function openThrowaway(
  parts: SessionOptions,
  lifeMs: number,
  environment: string = throwawayName(),
): Promise<OpenThrowaway> {
  const expires = new Date(Date.now() + lifeMs).toISOString();
  const login = newLoginKey(environment);
  const config = throwawayConfig(parts.config, environment, expires);
  const auth = { kind: 'key', privateKey: login.privateKey } as const;
  // Printed commands must override a name from the flags, the variables or the configuration file.
  const named = parts.config.cluster === undefined ? {} : { '--cluster': parts.release.service.name };
  const session = await openSession({
    ...parts,
    config,
    auth,
    typed: parts.typed.within(environment, { '--key-pair': environment, ...named }),
    lifetime: { kind: 'throwaway', expires },
  });
  const close = async (): Promise<void> => {
    await session[Symbol.asyncDispose]();
  };
  const safePoint = `when everything of ${environment} is removed`;
  const throwaway: OpenThrowaway = {
    session,
    login,
    keep: () => keep({ session, login }).finally(close),
    remove: (how = 'destroy') =>
      parts.interrupts.until(safePoint, () => leaveNothing(session, how)).finally(close),
  };
  session.say(`throwaway environment ${environment}, until ${expires}`);
  try {
    await importKeyPair(session.clients.ec2Reads, {
      name: environment,
      publicKey: login.publicKey,
      tags: { [tagKeys.environment]: environment, [tagKeys.expires]: expires },
    });
  } catch (error) {
    sayFailed(session, error);
    await throwaway.remove();
    throw error;
  }
  return throwaway;
}

/** Says at once what went wrong: what goes wrong while everything is removed must not take its place. */
export function sayFailed({ say }: Pick<ClusterSession, 'say'>, error: unknown): void {
  say(`it failed: ${errorMessage(error)}`);
}

/** Writes down the key: it exists nowhere else. */
async function keep({ session, login }: Throwaway): Promise<KeptEnvironment> {
  const { environment } = session.config;
  const folder = dirname(session.folder);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const identity = join(folder, 'key');
  await writeFile(identity, login.privateKey, { mode: 0o600 });
  const typed = session.typed.within(environment, { '--key-pair': environment, '--identity-file': identity });
  return {
    environment,
    identity,
    loginUser: provisioningOf(session.release).loginUser,
    commands: { status: typed.other('status'), destroy: typed.other('destroy', '--yes') },
  };
}

/** Takes the environment down the way a user would, then whatever that left, and makes sure that nothing is there. */
async function leaveNothing(session: ClusterSession, how: Removal): Promise<void> {
  const { environment } = session.config;
  // Interrupted or not, what was made is removed; who cannot wait finds the sweep.
  const uninterrupted: ClusterSession = { ...session, interrupts: neverInterrupted() };
  const { clients, stateBucket, say } = session;
  const { second: signal } = uninterrupted.interrupts;
  const target = { clients, stateBucket, environment, cluster: null, say, signal };
  try {
    if (how === 'destroy')
      await destroy(uninterrupted, { deleteData: true, confirm: () => Promise.resolve(true) });
  } catch (error) {
    const because = errorMessage(error);
    say(`destroy did not end (${because}); everything with the tags of ${environment} is removed instead`);
  }
  await removeEnvironment(target);
  const left = await whatStays(session);
  if (left.length === 0) {
    say(`no resources of ${environment} are left`);
    return;
  }
  throw CommandFailed.of(
    'leftover-resources',
    3,
    `Leftover resources of ${environment}: ${left.join(', ')}.`,
    session.typed.other('sweep'),
  );
}

/** EC2 shows for a while what is gone already. */
const shownMs = 20_000;

async function whatStays(session: ClusterSession): Promise<readonly string[]> {
  const { environment } = session.config;
  return lastAnswer(
    async () => resourceLines(await listClusterResources(session, { environment, cluster: null })),
    (left) => left.length === 0,
    { what: 'the end of all resources', everyMs: 1_000, deadlineMs: shownMs },
  );
}
