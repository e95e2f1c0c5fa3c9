import type { Check } from '@moult/report/internal';
import type { ClientCredentials } from '@moult/service';
import { judgeLogins, judgeOldAuthority, type LoginAttempt } from './checks.js';
import type { DrillClients, DrillOperator } from './ports.js';

/** The file of `access issue` with which a client verifies the members. */
const authorityFile = 'ca.pem';

/** Safety rule: a single failure may be a timeout, so a login counts as refused only if this many attempts fail. */
const refusals = 3;

/** The files that the drill's applications have received. */
export class Logins {
  readonly #operator: DrillOperator;
  readonly #clients: DrillClients;
  readonly #isShared: boolean;
  /** The files of each application, the newest last. */
  readonly #issued = new Map<string, readonly ClientCredentials[]>();
  readonly #revoked = new Set<string>();
  #attempts = 0;

  /** `isShared`: all applications get the same login, which Moult lists under a name of its own. */
  constructor(operator: DrillOperator, clients: DrillClients, isShared: boolean) {
    this.#operator = operator;
    this.#clients = clients;
    this.#isShared = isShared;
  }

  /** The applications that were not revoked. */
  get applications(): readonly string[] {
    return [...this.#issued.keys()].filter((application) => !this.#revoked.has(application));
  }

  /** The newest files of an application. */
  requireFiles(application: string): ClientCredentials {
    const files = this.#issued.get(application)?.at(-1);
    if (files === undefined) throw new Error(`${application} has no login`);
    return files;
  }

  async issue(application: string, options?: readonly string[]): Promise<void> {
    const files = await this.#operator.issueAccess(application, options);
    this.#issued.set(application, [...(this.#issued.get(application) ?? []), files]);
  }

  noteRevoked(application: string): void {
    this.#revoked.add(application);
  }

  /** Gives all applications the published CA certificates, and returns whether any had others. */
  async distributeAuthority(): Promise<boolean> {
    const { authority } = await this.#operator.outputs();
    const isOutdated = (files: ClientCredentials): boolean =>
      authorityFile in files && files[authorityFile].trim() !== authority?.trim();
    if (authority === null || ![...this.#issued.values()].flat().some(isOutdated)) return false;
    for (const [application, all] of this.#issued)
      this.#issued.set(
        application,
        all.map((files) => ({ ...files, [authorityFile]: authority })),
      );
    return true;
  }

  /**
   * Writes with all files of each revoked application, and with the newest files of the others. `listed` omits those that Moult no longer
   * lists, and `all` fails for them.
   */
  async check(scope: 'all' | 'listed'): Promise<Check> {
    const listed = this.#isShared
      ? this.applications
      : (await this.#operator.listAccess()).map(({ name }) => name);
    const attempts = [...this.#issued].flatMap(([application, all]) => {
      const isRevoked = this.#revoked.has(application);
      if (scope === 'listed' && !isRevoked && !listed.includes(application)) return [];
      const tried = isRevoked
        ? all.flatMap((files) => Array.from({ length: refusals }, () => files))
        : all.slice(-1);
      return tried.map(async (files): Promise<readonly LoginAttempt[]> =>
        (await this.#tryLogin(files)).map((answer) => ({ application, isRevoked, answer })),
      );
    });
    return judgeLogins(listed, (await Promise.all(attempts)).flat());
  }

  /** Writes with an application's newest files, but with the CA of its `earlier` ones. Null if those have none, or the rotation has kept it. */
  async checkOldAuthority(application: string, earlier: ClientCredentials): Promise<Check | null> {
    const authority = earlier[authorityFile];
    if (authority === undefined || (await this.#operator.publishesAuthority(authority))) return null;
    return judgeOldAuthority(
      await this.#tryLogin({ ...this.requireFiles(application), [authorityFile]: authority }),
    );
  }

  #tryLogin(files: ClientCredentials): ReturnType<DrillClients['tryLogin']> {
    this.#attempts += 1;
    return this.#clients.tryLogin(files, `${this.#clients.prefix}login-${String(this.#attempts)}`);
  }
}
