import { done } from '@moult/rolling-upgrade';
import type { Call, EffectOf, Guests, Outcome, Result } from '@moult/rolling-upgrade/internal';
import { failureOf } from '../calls/failure-of.js';
import type { Ec2Parts } from '../ec2/machines.js';
import type { SshSession } from '../ssh/session.js';
import { changeGuest } from './change-guest.js';
import { type FormatRules, FormatPermits } from './format-permits.js';
import { noteInitialised, setInitialise } from './initialise-tag.js';
import { type ReadSecrets, removeSecrets, serviceName } from './protocol.js';
import { convertDataScript } from './scripts/convert-data.js';
import { mountScript } from './scripts/mount.js';
import { readFilesScript, resetDataScript } from './scripts/reset-data.js';
import { startServiceScript } from './scripts/start-service.js';
import { stopServiceScript } from './scripts/stop-service.js';

/** The SSH login timeout (ms). A login to a running instance takes about a second, and a timeout only causes a retry. */
const openMs = 4_000;

/** Provides SSH sessions to instances. */
export interface SessionSource {
  open(instance: string, limitMs: number): Promise<SshSession>;
  drop(instance: string): void;
}

interface GuestRules extends FormatRules {
  /** Returns the values to remove from the log of a service that does not start. */
  readonly readSecrets?: ReadSecrets;
}

/**
 * Implements the engine's `Guests` interface (mounting, starting and stopping) over SSH, for instances of Moult's images. Failures are
 * returned as outcomes, never thrown.
 */
export class SshGuests implements Guests {
  readonly #parts: Ec2Parts;
  readonly #sshPool: SessionSource;
  readonly #service: string;
  readonly #permits: FormatPermits;
  readonly #readSecrets: ReadSecrets | undefined;

  /** `service` is the name of the systemd unit, without `.service`. Throws if it is invalid. */
  constructor(parts: Ec2Parts, sshPool: SessionSource, service: string, rules: GuestRules = {}) {
    this.#readSecrets = rules.readSecrets;
    this.#permits = new FormatPermits(parts, (...query) => this.#ask(...query), rules);
    this.#parts = parts;
    this.#sshPool = sshPool;
    this.#service = serviceName.parse(service);
  }

  async stopService({ instance, background }: EffectOf<'stop-service'>, call: Call): Promise<Outcome> {
    const outcome = await this.#ask(
      instance,
      { script: stopServiceScript, arguments: [this.#service, ...(background ? ['--no-block'] : [])] },
      call,
    );
    // The script succeeds only when the volume is unmounted, and never unmounts lazily or by force.
    return outcome.kind === 'done' ? done({ unmounted: 'yes' }) : outcome;
  }

  async mount(effect: EffectOf<'mount-volume'>, call: Call): Promise<Outcome> {
    const { instance, volume, node, format, cluster } = effect;
    const { site } = this.#parts;
    try {
      if (cluster !== site.cluster) {
        return { kind: 'refused', because: `${node} belongs to ${cluster}; this is ${site.cluster}.` };
      }
      const permit = format === 'if-blank' ? await this.#permits.obtain(effect, call) : format;
      if (typeof permit !== 'string') return permit;
      const tag = { instance, volume: permit === 'if-blank' ? volume : null };
      const refusal = await setInitialise(this.#parts, tag, call);
      if (refusal !== null) return refusal;
      const words = [volume, node, permit, this.#service];
      const outcome = await this.#ask(instance, { script: mountScript, arguments: words }, call);
      if (outcome.kind !== 'done') return outcome;
      await noteInitialised(this.#parts, volume, call);
      return done();
    } catch (error) {
      return failureOf(error);
    }
  }

  async startService(effect: EffectOf<'start-service'>, call: Call): Promise<Outcome> {
    const { instance, node: name, mode } = effect;
    const node = this.#parts.site.nodes.find((one) => one.name === name);
    if (node === undefined) return { kind: 'refused', because: `${name} is not a node of this cluster.` };
    try {
      // Tag the volume as initialised here too. If a run was killed between formatting and tagging, the resumed run finds the volume
      // mounted and skips the mount step.
      await noteInitialised(this.#parts, node.volumeId, call);
      const tag = { instance, volume: mode === 'form' ? node.volumeId : null };
      const refusal = await setInitialise(this.#parts, tag, call);
      if (refusal !== null) return refusal;
      const words = [this.#service, mode, node.serviceAddress];
      const outcome = await this.#ask(instance, { script: startServiceScript, arguments: words }, call);
      if (outcome.kind !== 'refused') return outcome;
      return { ...outcome, because: await removeSecrets(outcome.because, this.#readSecrets) };
    } catch (error) {
      return failureOf(error);
    }
  }

  convertData({ instance, act, version }: EffectOf<'convert-data'>, call: Call): Promise<Outcome> {
    return this.#ask(instance, { script: convertDataScript, arguments: [act, version, call.token] }, call);
  }

  /** Reads small files from the data volume, in the form that {@link resetData} takes to write them back. */
  readFiles(instance: string, paths: readonly string[], call: Call): Promise<Outcome> {
    return this.#ask(instance, { script: readFilesScript, arguments: paths }, call);
  }

  /** Empties directories of the data volume, and then creates empty and copied files. Refused while the service runs. */
  resetData(
    instance: string,
    {
      clear,
      create,
      copied,
    }: Readonly<Record<'clear' | 'create', readonly string[]>> & { readonly copied: Result },
    call: Call,
  ): Promise<Outcome> {
    const { says } = copied;
    const words = [
      this.#service,
      ...clear.flatMap((path) => ['clear', path]),
      ...(typeof says === 'string' ? says.split(',') : []),
      ...create.flatMap((path) => ['create', path]),
    ];
    return this.#ask(instance, { script: resetDataScript, arguments: words }, call);
  }

  #ask(
    instance: string,
    what: { readonly script: string; readonly arguments: readonly string[] },
    call: Call,
  ): Promise<Outcome> {
    const way = {
      open: () => this.#sshPool.open(instance, openMs),
      drop: () => this.#sshPool.drop(instance),
    };
    return changeGuest(way, what, { notAfter: call.notAfter, now: this.#parts.now });
  }
}
