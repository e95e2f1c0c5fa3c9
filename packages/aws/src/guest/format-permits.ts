import type { Call, EffectOf, Outcome } from '@moult/rolling-upgrade/internal';
import { fenced } from '../calls/fence.js';
import type { Ec2Parts } from '../ec2/machines.js';
import { readFormatStage, zeroedCommand } from './format-mark.js';
import { setInitialise } from './initialise-tag.js';
import { type ZeroResult, zeroVolumeScript } from './scripts/zero-volume.js';

/** Which volumes may be formatted. */
export interface FormatRules {
  /**
   * Formats only volumes that have the tag `moult:format=empty`, as Moult's commands do. By default, the image also formats an untagged
   * volume that begins with zeros.
   */
  readonly requireMark?: true;
}

type Mount = EffectOf<'mount-volume'>;

/** Runs a mutating script on an instance. */
type RunScript = (
  instance: string,
  what: { readonly script: string; readonly arguments: readonly string[] },
  call: Call,
) => Promise<Outcome>;

/** Prepares new volumes for their first mount: it zeroes a volume that is marked as empty, and uses up the mark. */
export class FormatPermits {
  readonly #parts: Ec2Parts;
  readonly #run: RunScript;
  readonly #rules: FormatRules;
  /** The volumes whose mark this process has used up. EC2 may list the mark for some seconds more. */
  readonly #zeroed = new Set<string>();

  constructor(parts: Ec2Parts, run: RunScript, rules: FormatRules) {
    this.#parts = parts;
    this.#run = run;
    this.#rules = rules;
  }

  /** Whether the instance may format the volume, or the outcome that prevents the mount for now. Rejects with EC2's error. */
  async obtain(mount: Mount, call: Call): Promise<Mount['format'] | Outcome> {
    const stage = await readFormatStage(this.#parts.ec2Reads, mount.volume);
    switch (stage.kind) {
      case 'initialised':
      case 'from-snapshot':
        return 'never';
      case 'zeroed':
        return this.#zeroed.has(mount.volume) ? 'if-blank' : this.#inspect(mount, call);
      case 'empty':
        return this.#zeroed.has(mount.volume) ? 'if-blank' : this.#zeroVolume(mount, stage.mark, call);
      case 'unmarked':
        return this.#rules.requireMark === true ? this.#zeroVolume(mount, '', call) : 'if-blank';
    }
  }

  /** Safety rule: a volume that an earlier command zeroed may have been used since, so its content can still forbid formatting. */
  async #inspect({ instance, volume }: Mount, call: Call): Promise<Mount['format'] | Outcome> {
    const outcome = await this.#run(
      instance,
      { script: zeroVolumeScript, arguments: [volume, 'zeroed'] },
      call,
    );
    // Without its permission, the instance does not format the volume at its next boot either.
    if (outcome.kind === 'refused') await setInitialise(this.#parts, { instance, volume: null }, call);
    if (outcome.kind !== 'done') return outcome;
    if (outcome.result.says !== ('no-file-system' satisfies ZeroResult)) return 'if-blank';
    const because = `${volume} was zeroed, and is now neither blank nor ext4: its formatting may have been interrupted. If it never held data, resume with --format ${volume}.`;
    return { kind: 'refused', because };
  }

  async #zeroVolume(
    { instance, volume }: Mount,
    mark: string,
    call: Call,
  ): Promise<Mount['format'] | Outcome> {
    // Safety rule: the image formats by itself once it sees zeros and its permission, so the permission is withdrawn before zeroing.
    const refusal = await setInitialise(this.#parts, { instance, volume: null }, call);
    if (refusal !== null) return refusal;
    const outcome = await this.#run(instance, { script: zeroVolumeScript, arguments: [volume, mark] }, call);
    if (outcome.kind !== 'done') return outcome;
    const { says } = outcome.result;
    if (says === ('has-ext4' satisfies ZeroResult)) return 'never';
    if (says !== ('zeroed' satisfies ZeroResult)) {
      const because = `${volume} has no file system, and no mark shows that it was created empty. If it never held data, resume with --format ${volume}. Otherwise take a snapshot, and repair or restore it.`;
      return { kind: 'refused', because };
    }
    // Safety rule: the mark is used up before any instance may format the volume.
    await this.#parts.ec2.send(fenced(zeroedCommand(volume), call, this.#parts.now));
    this.#zeroed.add(volume);
    return 'if-blank';
  }
}
