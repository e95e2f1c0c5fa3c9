import type { LoginEntry } from '@moult/aws/internal';
import type { AccessContext, ApplicationLogin, ApplicationLogins } from '@moult/service';
import { type ClusterSession, secretsOf, type AccountSession } from '../session/cluster-session.js';
import { shellWord } from '../../messages/shell-word.js';
import { type AccessRecords, findLostApplications, findUngrantedLogins } from './decide-logins.js';
import { readLoginEntries, readRevokedLogins, recordLoginEvent } from './login-journal.js';

/** The older data that a cluster has returned to. */
export interface RestoredSource {
  /** Identifies the restore or the rollback, also when it resumes. */
  readonly restore: string;
  /** The environment that the data is from. */
  readonly environment: string;
  /** The time of the data (ISO 8601). */
  readonly at: string;
  /** The secrets that were saved with the data. */
  readonly saved: ReadonlyMap<string, string>;
}

/** The logins in restored data. */
type SortedLogins = Readonly<Record<'revoked' | 'valid', readonly ApplicationLogin[]>>;

/** Brings restored data and the records of applications in line with each other. Every method is idempotent. */
export class RestoredLogins {
  readonly #session: ClusterSession;
  readonly #logins: ApplicationLogins;
  readonly #source: RestoredSource;

  private constructor(session: ClusterSession, logins: ApplicationLogins, source: RestoredSource) {
    this.#session = session;
    this.#logins = logins;
    this.#source = source;
  }

  /** Returns null if the service has no logins for single applications. */
  static open(session: ClusterSession, source: RestoredSource): RestoredLogins | null {
    const logins = session.release.service.access?.logins;
    return typeof logins === 'object' ? new RestoredLogins(session, logins, source) : null;
  }

  /** Records the missing grants of the valid logins, so that they can be revoked even if the restore is abandoned. */
  async addGrants(context: AccessContext): Promise<void> {
    const { entries, grants: current } = await this.#readRecords();
    const sorted = await this.#sortLogins(context);
    const grants = sorted === null ? this.#selectGrants(this.#source.saved) : this.#findGrants(sorted.valid);
    for (const { application } of sorted?.valid ?? []) {
      const removed = listLosses(entries).findLast((one) => one.application === application)?.grant;
      if (removed !== undefined && !grants.has(application)) grants.set(application, removed);
    }
    for (const [application, grant] of grants)
      if (!current.has(application))
        await context.operators.ensure(this.#logins.grantPrefix + application, () => grant);
  }

  /** Safety rule: a login that was revoked does not work in restored data. */
  async revoke(context: AccessContext): Promise<void> {
    const { revoked = [] } = (await this.#sortLogins(context)) ?? {};
    if (revoked.length === 0) return;
    await this.#logins.revoke(context, revoked);
    for (const application of listApplications(revoked))
      this.#session.say(`the data had a revoked login of ${application}, which stays revoked`);
  }

  /** Makes the grants agree with the valid logins, and names the applications that need a new login. */
  async settleGrants(context: AccessContext): Promise<void> {
    const sorted = await this.#sortLogins(context);
    if (sorted === null) return;
    const { valid } = sorted;
    const { restore, at } = this.#source;
    const records = await this.#readRecords();
    // The loss is recorded before the grant is changed, so that a resumed restore still names the application.
    for (const application of findLostApplications(
      valid,
      records,
      this.#isCopy() ? Infinity : Date.parse(at),
    )) {
      const grant = records.grants.get(application);
      await recordLoginEvent(this.#session, {
        kind: 'lost',
        application,
        restore,
        ...(grant !== undefined && { grant }),
      });
    }
    const { grantPrefix } = this.#logins;
    for (const [application, grant] of this.#findGrants(valid))
      if (records.grants.get(application) !== grant)
        await context.operators.replace(grantPrefix + application, grant);
    const unused = [...records.grants.keys()].filter((name) => !listApplications(valid).includes(name));
    await context.operators.delete(unused.map((name) => grantPrefix + name));
    await this.#sayLost();
  }

  async #sayLost(): Promise<void> {
    const { say, hints } = this.#session;
    const losses = listLosses(await readLoginEntries(this.#session));
    const own = losses.filter(({ restore }) => restore === this.#source.restore);
    for (const [application, grant] of new Map(own.map((one) => [one.application, one.grant]))) {
      const prefix = grant === undefined ? null : this.#logins.readPrefix(grant);
      const option = prefix === null ? '' : ` --prefix ${shellWord(prefix)}`;
      const command = hints.other('access', `issue ${application}${option}`);
      say(`The data lacks the newest login of ${application}. Issue it again: ${command.text}`);
    }
  }

  /** Null if the members require no authentication. It records the revocations that an older Moult has not. */
  async #sortLogins(context: AccessContext): Promise<SortedLogins | null> {
    const session = this.#session;
    if ((await session.release.service.access?.isAsked(context)) !== true) return null;
    const logins = await this.#logins.list(context);
    const known = await readRevokedLogins(session, this.#source.environment);
    const enabled = logins.filter(({ id, isDisabled }) => isDisabled !== true && !known.includes(id));
    // Safety rule: without records from the time of the data, a missing grant proves no revocation.
    const ungranted = (await hasRecordsSince(session, this.#source))
      ? findUngrantedLogins(enabled, await this.#readRecords())
      : [];
    for (const application of listApplications(ungranted)) {
      const ids = ungranted.filter((one) => one.application === application).map(({ id }) => id);
      await recordLoginEvent(session, { kind: 'revoked', application, logins: ids });
    }
    return {
      revoked: [...logins.filter(({ id }) => known.includes(id)), ...ungranted],
      valid: enabled.filter((one) => !ungranted.includes(one)),
    };
  }

  #isCopy(): boolean {
    return this.#source.environment !== this.#session.config.environment;
  }

  async #readRecords(): Promise<AccessRecords> {
    const { operators } = secretsOf(this.#session);
    const names = (await operators.list()).filter((name) => name.startsWith(this.#logins.grantPrefix));
    return {
      entries: await readLoginEntries(this.#session),
      grants: this.#selectGrants(await operators.read(names)),
    };
  }

  /** The grants that describe these logins, as far as the data or its saved secrets have them. */
  #findGrants(logins: readonly ApplicationLogin[]): Map<string, string> {
    const saved = this.#selectGrants(this.#source.saved);
    return new Map(
      logins.flatMap(({ application, grant = saved.get(application) }) =>
        grant === undefined ? [] : [[application, grant] as const],
      ),
    );
  }

  #selectGrants(secrets: ReadonlyMap<string, string>): Map<string, string> {
    const { grantPrefix } = this.#logins;
    const grants = [...secrets].filter(([name]) => name.startsWith(grantPrefix));
    return new Map(grants.map(([name, grant]) => [name.slice(grantPrefix.length), grant]));
  }
}

/** Whether this cluster's secrets were kept since the time of some data. Another environment never had them, and `destroy --delete-data` deletes all. */
export async function hasRecordsSince(
  session: AccountSession,
  { environment, at }: Pick<RestoredSource, 'at' | 'environment'>,
): Promise<boolean> {
  if (environment !== session.config.environment) return false;
  const { nodes, operators } = secretsOf(session);
  const times = [...(await nodes.modified()).values(), ...(await operators.modified()).values()];
  return times.some((time) => time.getTime() <= Date.parse(at));
}

function listApplications(logins: readonly ApplicationLogin[]): readonly string[] {
  return [...new Set(logins.map(({ application }) => application))];
}

function listLosses(
  entries: readonly LoginEntry[],
): readonly Extract<LoginEntry, { readonly kind: 'lost' }>[] {
  return entries.filter((entry) => entry.kind === 'lost');
}
