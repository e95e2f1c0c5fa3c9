import { done } from '@moult/rolling-upgrade';
import {
  type Call,
  type EffectOf,
  errorMessage,
  type ObservedUnits,
  type Outcome,
  type Restarts,
} from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { failureOf } from '../calls/failure-of.js';
import { describeInstance } from '../ec2/instance.js';
import type { Ec2Parts } from '../ec2/machines.js';
import { Snapshots, type SnapshotSettings } from '../ec2/snapshots.js';
import { changeGuest } from '../guest/change-guest.js';
import type { SessionSource } from '../guest/guests.js';
import { quoteLogEnd, type ReadSecrets, removeSecrets } from '../guest/protocol.js';
import { queryGuest } from '../guest/query-guest.js';
import { bindScript, type RestartNode } from './restart-node.js';
import { flushScript, rebootScript, restartScript, startScript, stopScript } from './scripts/control.js';
import { buildRunScript } from './scripts/run-script.js';
import { unitsScript } from './scripts/units.js';

/** Short timeouts, so that one hung instance cannot make the whole observation older than the engine's `freshMs` (5 s). */
const observing = { openMs: 1_500, queryMs: 2_500 };

/** The SSH login timeout of a change (ms). A timeout only causes a retry. */
const openMs = 4_000;

/** The options of {@link SshRestarts}. */
interface SshRestartOptions extends Pick<SnapshotSettings, 'keepSnapshotsMs'> {
  readonly sshPool: SessionSource;
  /** Returns the node that an instance belongs to. */
  readonly findNode: (instance: string) => RestartNode | undefined;
  /** Returns the text of the script with this digest; null if it is not stored. Omit if the cluster runs no scripts. */
  readonly readScript?: (digest: string) => Promise<string | null>;
  /** Returns the values to remove from the log of a service that does not start. */
  readonly readSecrets?: ReadSecrets;
}

const token = z.string();
const log = z.string().transform((text) => quoteLogEnd(Buffer.from(text, 'base64').toString()).trim());

const unitsSchema = z.object({
  boot: z.string(),
  isBooting: z.boolean(),
  start: z.string().transform((start) => (start === '' ? null : start)),
  units: z.enum(['mixed', 'running', 'stopped']),
  processes: z.string().exactOptional(),
  script: z
    .union([
      z.object({ token, kind: z.enum(['running', 'vanished']) }),
      z.object({ token, kind: z.literal('exited'), code: z.int(), log }),
    ])
    .exactOptional(),
  strayServer: z.string().exactOptional(),
});

/** Implements the engine's `Restarts` interface over SSH, for created and adopted clusters. Failures are returned as outcomes, never thrown. */
export class SshRestarts implements Restarts {
  readonly #parts: Ec2Parts;
  readonly #options: SshRestartOptions;
  readonly #snapshots: Snapshots;

  constructor(parts: Ec2Parts, options: SshRestartOptions) {
    this.#parts = parts;
    this.#options = options;
    this.#snapshots = new Snapshots(parts, { keepSnapshotsMs: options.keepSnapshotsMs, per: 'attempt' });
  }

  look(instances: readonly string[], withProcesses: boolean): Promise<readonly ObservedUnits[]> {
    return Promise.all(instances.map((instance) => this.#observe(instance, withProcesses)));
  }

  async control(effect: Parameters<Restarts['control']>[0], call: Call): Promise<Outcome> {
    const { instance } = effect;
    switch (effect.kind) {
      case 'restart-unit':
        return this.#change(instance, restartScript, () => [effect.start], call);
      case 'stop-units':
        return this.#change(instance, stopScript, () => [], call);
      case 'start-units':
        return this.#change(instance, startScript, () => [], call);
      case 'reboot': {
        const outcome = await this.#change(instance, rebootScript, () => [effect.boot], call);
        // A rebooting instance may not close its connections.
        this.#options.sshPool.drop(instance);
        return outcome;
      }
    }
  }

  async snapshot({ instance, plan }: EffectOf<'snapshot-instance'>, call: Call): Promise<Outcome> {
    const flushed = await this.#change(instance, flushScript, () => [], call);
    const node = this.#options.findNode(instance);
    if (flushed.kind !== 'done' || node === undefined) return flushed;
    try {
      const { root, data } = await describeInstance(this.#parts.ec2Reads, instance);
      const volumes = new Set([node.volume, ...[root ?? []].flat(), ...data.map(({ volume }) => volume)]);
      const ids: string[] = [];
      for (const volume of volumes) {
        const part = volume === root ? 'root' : 'data';
        const taken = await this.#snapshots.takeBeforeScript({ volume, plan, node: node.name, part }, call);
        if (taken.kind !== 'done') return taken;
        ids.push(String(taken.result['snapshot']));
      }
      return done({ snapshot: ids[0] ?? '', all: ids.join(', ') });
    } catch (error) {
      return failureOf(error);
    }
  }

  async runScript({ instance, digest, version }: EffectOf<'run-script'>, call: Call): Promise<Outcome> {
    let text: string | null | undefined;
    try {
      text = await this.#options.readScript?.(digest);
    } catch (error) {
      return { kind: 'again', because: `Cannot read the script: ${errorMessage(error)}` };
    }
    if (text == null) return { kind: 'refused', because: `No script with the digest ${digest} is stored.` };
    const words = ({ name }: RestartNode): readonly string[] => [call.token, name, version];
    const outcome = await this.#change(instance, buildRunScript(text), words, call);
    return outcome.kind === 'done' ? done({ token: call.token }) : outcome;
  }

  async #change(
    instance: string,
    script: string,
    listArguments: (node: RestartNode) => readonly string[],
    { notAfter }: Call,
  ): Promise<Outcome> {
    const { sshPool, findNode, readSecrets } = this.#options;
    const node = findNode(instance);
    if (node === undefined)
      return { kind: 'refused', because: `${instance} is not an instance of this cluster.` };
    const connection = { open: () => sshPool.open(instance, openMs), drop: () => sshPool.drop(instance) };
    const lease = { notAfter, now: this.#parts.now };
    const outcome = await changeGuest(connection, bindScript(script, node, listArguments(node)), lease);
    if (outcome.kind !== 'refused') return outcome;
    return { ...outcome, because: await removeSecrets(outcome.because, readSecrets) };
  }

  async #observe(instance: string, withProcesses: boolean): Promise<ObservedUnits> {
    const { sshPool, findNode } = this.#options;
    const at = this.#parts.now();
    try {
      const node = findNode(instance);
      if (node === undefined) throw new Error(`${instance} is not an instance of this cluster`);
      const pattern = withProcesses && node.server ? [node.server.process, node.server.openFile] : [];
      const session = await sshPool.open(instance, observing.openMs);
      const query = { ...bindScript(unitsScript, node, pattern), schema: unitsSchema };
      const status = await queryGuest(session, { ...query, deadlineMs: observing.queryMs }).catch(
        (error: unknown) => {
          sshPool.drop(instance);
          throw error;
        },
      );
      return { instance, at, answer: { kind: 'answered', ...status } };
    } catch (error) {
      return { instance, at, answer: { kind: 'silent', because: errorMessage(error) } };
    }
  }
}
