import type { ArchiveSupport } from '@moult/service';
import { ensureArchiveKey } from '../provisioned/stack/archive.js';
import type { AwsAnswers } from './aws-clients.js';
import { BackupAccount } from './backup-account.js';

/** The fake scripts, which the nodes recognize by their comments. */
const archive: ArchiveSupport = {
  findConflict: () => null,
  flushScript: '',
  buildRecoveryScript: ({ time, source }) => `#recover ${time} ${source?.environment ?? ''}`,
  buildCheckScript: () => '#check',
  buildLoadScript: () => '#load',
  isFollowerScript: '#follower',
  copyProgram: '#program',
  monitor: { script: '#monitor', parse: (output) => (output === '' ? null : (JSON.parse(output) as never)) },
};

/** A running cluster with point-in-time recovery. Its `steps` include the recovery's reports, the check, and the changes of the nodes' role. */
export class ArchiveAccount extends BackupAccount {
  /** The recovery reports these states in turn, and then stays in the last one. */
  states: string[] = ['done well'];
  /** The result of the check of the recovered data. */
  check = 'done intact';
  /** The output of the monitor's script by instance. */
  monitors: Readonly<Record<string, string>> = {};
  /** Whether a restore's script holds the nodes' lock, for which other scripts wait in vain. */
  isLocked = false;
  isOldImage = false;
  follower = 'i-1';
  /** The instance that has begun the recovery. */
  seed: string | null = null;
  /** The last policy that the nodes' role was given. */
  policy = '';
  #isChecked = false;

  static async create(): Promise<ArchiveAccount> {
    const account = new ArchiveAccount({ archive });
    Object.assign(account.session.release, { archive: { retentionDays: 1, baseBackupHours: 1 } });
    await ensureArchiveKey(account.session);
    return account;
  }

  protected override runScript(instance: string, text: string, step: string | undefined): object | string {
    if (this.isLocked && text.includes('moult-restore.lock')) throw new Error('the script has timed out');
    if (text.includes('#recover 2026-01-31T14:05:00Z')) return this.#recover(instance);
    if (text.includes('#check')) return this.#record(this.check);
    if (text.includes('#follower')) return this.#findPlace(instance);
    if (text.includes('#program')) return this.isOldImage ? 'missing' : '';
    if (text.includes('#monitor')) return this.monitors[instance] ?? '';
    this.#isChecked ||= text.includes('/checked');
    return super.runScript(instance, text, step);
  }

  protected override answerEc2(): AwsAnswers {
    return {
      ...super.answerEc2(),
      PutRolePolicyCommand: ({ PolicyDocument }: { readonly PolicyDocument: string }) => {
        this.policy = PolicyDocument;
        return { step: this.#record('grant') };
      },
      DeleteRolePolicyCommand: () => ({ step: this.#record('revoke') }),
    };
  }

  #findPlace(instance: string): string {
    if (instance === this.seed) return this.#isChecked ? 'checked' : 'begun';
    return instance === this.follower ? 'follower' : '';
  }

  #recover(instance: string): string {
    this.seed = instance;
    return this.#record((this.states.length > 1 ? this.states.shift() : this.states[0]) ?? '');
  }

  #record(step: string): string {
    this.steps.push(step);
    this.onStep(step);
    return step;
  }
}
