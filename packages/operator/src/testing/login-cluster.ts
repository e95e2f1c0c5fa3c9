import {
  type ApplicationAccess,
  type ApplicationLogin,
  type BackupSupport,
  type LoadInput,
  requireCapability,
} from '@moult/service';
import { type RestoreRequest } from '../backup/restore.js';
import { restore } from './backup-commands.js';
import { type ClusterSession, secretsOf } from '../provisioned/session/cluster-session.js';
import { FailingAccount } from './failing-account.js';
import { newest, takeBackup } from './recovery-setup.js';
import { manageAccess } from './run-commands.js';

/** A cluster whose data is a list of logins. A restore loads the list of the last backup. */
export class LoginCluster extends FailingAccount {
  logins: readonly ApplicationLogin[] = [];
  backedUp: readonly ApplicationLogin[] = [];
  readonly said: string[] = [];
  readonly loads: LoadInput[] = [];
  readonly speaking: ClusterSession = { ...this.session, say: (line) => void this.said.push(line) };
  readonly access: ApplicationAccess = this.#createAccess();
  readonly backup: BackupSupport = requireCapability(this.session.release.service, 'backup');
  #issued = 0;

  constructor() {
    super();
    this.parameters.set('/moult/prod/consul/ca', { Value: 'ca', LastModifiedDate: new Date(0) });
    const script = (input: LoadInput): string => {
      this.loads.push(input);
      this.logins = this.backedUp;
      return '#load';
    };
    Object.assign(this.session.release.service, { access: this.access });
    Object.assign(this.backup, {
      loader: { ...this.backup.loader, script },
      secrets: async () => {
        const { operators } = secretsOf(this.session);
        return operators.read(await operators.list());
      },
    });
  }

  #createAccess(): ApplicationAccess {
    const revoke = (ids: readonly string[]): void => {
      this.steps.push('revoke');
      this.logins = this.logins.filter(({ id }) => !ids.includes(id));
    };
    const listOwn = (name: string): readonly string[] =>
      this.logins.filter(({ application }) => application === name).map(({ id }) => id);
    return {
      isAsked: () => Promise.resolve(true),
      enable: () => Promise.resolve({ kind: 'unchanged' }),
      list: async (operators) =>
        (await operators.list()).map((name) => ({ name: name.replace('grant-', ''), may: '', ends: null })),
      // Like Consul, it keeps only the previous login.
      issue: async ({ operators, recordRevocation }, { name, prefix }) => {
        const outdated = listOwn(name).slice(0, -1);
        if (outdated.length > 0) await recordRevocation?.(outdated);
        revoke(outdated);
        const login = `${name}.${String((this.#issued += 1))}`;
        if (!(await operators.list()).includes(`grant-${name}`))
          await operators.replace(`grant-${name}`, prefix ?? name);
        this.logins = [...this.logins, { id: login, application: name }];
        return { kind: 'issued', login, grant: { name, may: '', ends: null }, files: {}, addresses: [] };
      },
      end: async ({ operators, recordRevocation }, name) => {
        await recordRevocation?.(listOwn(name));
        revoke(listOwn(name));
        await operators.delete([`grant-${name}`]);
        return { kind: 'ended' };
      },
      logins: {
        grantPrefix: 'grant-',
        readPrefix: (grant) => grant,
        list: () => Promise.resolve(this.logins),
        revoke: (_, logins) => {
          revoke(logins.map(({ id }) => id));
          return Promise.resolve();
        },
      },
    };
  }

  async issue(name: string, prefix: string | null = null): Promise<void> {
    this.#tick();
    await manageAccess(
      this.session,
      { does: 'issue', wanted: { name, prefix, days: 1 }, folder: undefined, delivery: 'result' },
      newest.confirm,
    );
  }

  async end(name: string): Promise<void> {
    await manageAccess(this.session, { does: 'end', name }, newest.confirm);
  }

  /** Issues a login as an older Moult did, which kept no journal. */
  async issueUnrecorded(name: string): Promise<void> {
    await this.access.issue(secretsOf(this.session) as never, { name, prefix: null, days: 1 });
  }

  async takeBackup(): Promise<void> {
    this.#tick();
    await takeBackup(this);
    this.backedUp = this.logins;
  }

  async restore(request: Partial<RestoreRequest> = {}): Promise<void> {
    this.#tick();
    this.steps.length = 0;
    this.said.length = 0;
    await restore(this.speaking, { ...newest, ...request });
  }

  /** The logins that work, the result of `access list`, and the commands that were advised. */
  async describe(): Promise<Record<'advised' | 'listed' | 'valid', readonly string[]>> {
    const grants = await this.access.list(secretsOf(this.session).operators);
    return {
      valid: this.logins.map(({ id }) => id),
      listed: grants.map(({ name }) => name),
      advised: this.said.flatMap((line) => / access (.*)/.exec(line)?.[1] ?? []),
    };
  }

  #tick(): void {
    this.now = new Date(this.now.getTime() + 2_000);
  }
}
