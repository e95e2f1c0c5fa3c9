import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import * as aws from '@moult/aws/internal';
import { consul } from '@moult/consul-probe/service';
import { done } from '@moult/rolling-upgrade';
import type { Scenario } from '@moult/rolling-upgrade/simulator';
import {
  type BackupSupport,
  type ClusterSettingsSupport,
  type Finalization,
  type PasswordContext,
  type Provisioning,
  requireCapability,
  type Rotation,
  type ServiceDefinition,
} from '@moult/service';
import { onTestFinished, vi } from 'vitest';
import * as members from '../backup/members.js';
import { RestoreData } from '../backup/restore-data.js';
import * as leftovers from '../backup/staged-copies.js';

const succeed = (): Promise<void> => Promise.resolve();

/** A service with every capability that begins an operation, whose members are the simulator's. */
export class SimulatedService {
  readonly definition: ServiceDefinition;
  /** The version that the data is finalized to. */
  format = '1';
  /** The stored value of the cluster setting `limit`. */
  storedLimit = 1;
  /** The value of `limit` on each member that has restarted for it. */
  readonly limits: Map<string, number> = new Map();
  /** The operations' own steps, in order: `load`, `finalize`, `passwords`, `enable`, `store` and `restart NODE`. */
  readonly steps: string[] = [];
  readonly #scenario: Scenario;
  readonly #beforeStep: (step: string) => Promise<void>;

  /** `beforeStep` may throw, which fails the step. */
  constructor(scenario: Scenario, beforeStep: (step: string) => Promise<void>) {
    [this.#scenario, this.#beforeStep] = [scenario, beforeStep];
    const base = { ...consul };
    delete base.keyValue;
    const { rules } = scenario;
    const wayBack: typeof rules.wayBack = (way) =>
      this.format === '1' ? { kind: 'allowed' } : rules.wayBack(way);
    this.definition = {
      ...base,
      rules: () => ({ ...rules, wayBack }),
      driver: () => scenario.hands().ports.driver,
      provisioning: this.#buildProvisioning(),
      access: {
        ...requireCapability(base, 'access'),
        isAsked: () => Promise.resolve(false),
        enable: (_context, when) =>
          when === 'now'
            ? this.#perform('enable').then(() => ({ kind: 'enabled' }))
            : Promise.resolve({ kind: 'unchanged' }),
      },
      resize: {
        ...requireCapability(base, 'resize'),
        check: () => Promise.resolve([]),
        fitSecrets: succeed,
        finish: succeed,
      },
      rotations: { default: twoStages },
      finalization: this.#buildFinalization(),
      backup: this.#buildBackup(),
    };
    this.#fakeRestoreScripts();
    this.#simulatePauses();
  }

  async #perform(step: string): Promise<void> {
    await this.#beforeStep(step);
    this.steps.push(step);
  }

  async #changePassword({ secrets, next }: PasswordContext): Promise<void> {
    await this.#perform('passwords');
    await secrets.replace('password', next('password'));
  }

  #buildProvisioning(): Provisioning {
    const provisioning = { ...requireCapability(consul, 'provisioning') };
    delete provisioning.sharedSecret;
    delete provisioning.missingFeatures;
    return {
      ...provisioning,
      operatorSecrets: [],
      ensureSecrets: succeed,
      passwords: { names: ['password'], change: (context) => this.#changePassword(context) },
      certificates: { isCertificate: () => false, reissue: succeed, units: ['kv'] },
      clusterSettings: this.#buildSettings(),
    };
  }

  #buildSettings(): ClusterSettingsSupport {
    const findOutdated = (nodes: readonly string[], limit: unknown): string | undefined =>
      nodes.find((node) => (this.limits.get(node) ?? 1) !== limit);
    return {
      validate: () => [],
      listChanges: ({ nodes }, { limit }) =>
        Promise.resolve(findOutdated(nodes, limit) === undefined ? [] : [`limit: ${String(limit)}`]),
      findStep: ({ nodes }, { limit }) => {
        const store = (): Promise<void> =>
          this.#perform('store').then(() => void (this.storedLimit = Number(limit)));
        if (this.storedLimit !== limit) return Promise.resolve({ says: 'storing', perform: store });
        const node = findOutdated(nodes, limit);
        if (node === undefined) return Promise.resolve(null);
        const restart = (): Promise<void> =>
          this.#perform(`restart ${node}`).then(() => void this.limits.set(node, limit));
        return Promise.resolve({ says: `restarting ${node}`, node, perform: restart });
      },
    };
  }

  #buildFinalization(): Finalization {
    return {
      deadlineMs: 60_000,
      pending: (seen) =>
        this.format === '1' &&
        seen.members.some(({ answer }) => answer.kind === 'answered' && answer.version === '2')
          ? { target: '2', change: 'raise the format', consequence: 'Version 1 cannot start.' }
          : null,
      apply: async (_, target) => {
        await this.#perform('finalize');
        this.format = target;
        return done();
      },
    };
  }

  #buildBackup(): BackupSupport {
    return {
      method: 'snapshot',
      series: () => 'any',
      save: () => {
        // A backup's ID is the second in which it began.
        this.#scenario.world.time.pass(1_000);
        return Promise.resolve(Buffer.from(this.format));
      },
      requiresLogin: () => Promise.resolve(false),
      secrets: () => Promise.resolve(new Map()),
      loader: { kind: 'offline', directory: 'kv', script: () => '' },
      repairLogins: succeed,
    };
  }

  /** The simulator has no shell, so the scripts of a restore do nothing. Its backup was taken before any finalization. */
  #fakeRestoreScripts(): void {
    vi.spyOn(aws, 'runAsRoot').mockResolvedValue('');
    vi.spyOn(members, 'scriptTarget').mockReturnValue({ open: succeed } as never);
    vi.spyOn(leftovers, 'removeRestoreLeftovers').mockResolvedValue();
    vi.spyOn(RestoreData.prototype, 'prepare').mockResolvedValue();
    vi.spyOn(RestoreData.prototype, 'load').mockImplementation(async () => {
      await this.#perform('load');
      this.format = '1';
      for (const disk of this.#scenario.world.cloud.disks.values())
        if (disk.damage === 'outdated') disk.damage = undefined;
    });
  }

  /** Lets the pauses of polling loops pass in simulated time. Longer ones, such as the lease's, stay. */
  #simulatePauses(): void {
    const sleep = timers.setTimeout;
    const spy = vi.spyOn(timers, 'setTimeout').mockImplementation((ms = 0, ...rest) => {
      if (ms > 5_000) return sleep(ms, ...rest);
      this.#scenario.world.time.pass(ms);
      return timers.setImmediate(...rest);
    });
    syncBuiltinESMExports();
    onTestFinished(() => {
      spy.mockRestore();
      syncBuiltinESMExports();
    });
  }
}

/** A rotation that replaces every node once. It stages the secret `key` as `next-key`, and deletes that at the end. */
const twoStages: Rotation = {
  next: (stage) => (stage === null ? 'new' : null),
  write: async (secrets, { to }) => {
    if (to === null) {
      await secrets.delete(['next-key']);
      return 'unchanged';
    }
    await secrets.ensure('next-key', () => 'rotated');
    for (const value of (await secrets.read(['next-key'])).values()) await secrets.replace('key', value);
    return 'changed';
  },
  says: () => 'the members load new certificates',
};
