import {
  type Call,
  type EffectOf,
  errorMessage,
  type Guests,
  type Outcome,
} from '@moult/rolling-upgrade/internal';
import { changeGuest } from '../guest/change-guest.js';
import { quoted } from '../ssh/upload.js';
import type { AdoptedObserverOptions } from './adopted-observer.js';
import { type ArchiveDigests, createMemoryDigests } from './archive-digests.js';
import { withLeaveCommand } from './leave-command.js';
import { withNodeVariables } from './node-variables.js';
import { mountScript } from './scripts/mount.js';
import { startScript } from './scripts/start.js';
import { stopScript, unmountScript } from './scripts/stop.js';
import type { AdoptedNode } from './site.js';

/** The SSH login timeout (ms). A login to a running instance takes about a second, and a timeout only causes a retry. */
const openMs = 4_000;

/** A script to run on an instance's root volume. */
interface NodeAction {
  readonly instance: string;
  readonly root: string | undefined;
  readonly script: string;
  /** The script's arguments after the unit, data directory and volume. */
  readonly more?: (node: AdoptedNode) => readonly string[];
}

function mountArguments({ mount }: AdoptedNode): readonly string[] {
  return [mount.at, mount.uuid, mount.type, mount.options];
}

/**
 * Stops, mounts and starts services over SSH on instances whose images were not built for Moult. Failures are returned as outcomes, never
 * thrown.
 */
export class AdoptedGuests implements Guests {
  readonly #parts: Omit<AdoptedObserverOptions, 'ec2Reads'>;
  readonly #digests: ArchiveDigests;

  /** Without `digests`, another process that resumes the run restores only an archive that still belongs to root. */
  constructor(
    parts: Omit<AdoptedObserverOptions, 'ec2Reads'>,
    digests: ArchiveDigests = createMemoryDigests(),
  ) {
    this.#parts = parts;
    this.#digests = digests;
  }

  async stopService({ instance, root }: EffectOf<'stop-service'>, call: Call): Promise<Outcome> {
    const stopped = await this.#actWithDigest(
      { instance, root, script: stopScript, more: mountArguments },
      call,
    );
    const digest = stopped.kind === 'done' ? stopped.result['says'] : undefined;
    if (typeof digest !== 'string') return stopped;
    // Safety rule: record the digest before the unmount. The engine repeats the stop while the volume is mounted, so a lost response or a
    // killed runner cannot leave an archive without its record.
    try {
      await this.#digests.write(instance, digest);
    } catch (error) {
      return {
        kind: 'again',
        because: `Cannot record the digest of the node's files: ${errorMessage(error)}`,
      };
    }
    return this.#act({ instance, root, script: unmountScript }, call);
  }

  mount({ instance, root, format }: EffectOf<'mount-volume'>, call: Call): Promise<Outcome> {
    if (format !== 'never')
      return Promise.resolve({
        kind: 'refused',
        because: 'Volumes of an adopted cluster are never formatted.',
      });
    return this.#actWithDigest({ instance, root, script: mountScript, more: mountArguments }, call);
  }

  startService({ instance, root, mode }: EffectOf<'start-service'>, call: Call): Promise<Outcome> {
    if (mode !== 'rejoin')
      return Promise.resolve({ kind: 'refused', because: 'An adopted cluster is never bootstrapped.' });
    return this.#act({ instance, root, script: startScript }, call);
  }

  /** Runs a script that may check the archive of carried files against its recorded digest. */
  async #actWithDigest(what: NodeAction, call: Call): Promise<Outcome> {
    const { files = [] } = this.#parts.site.nodes.find((one) => one.instance === what.instance) ?? {};
    if (files.length === 0) return this.#act(what, call);
    let digest: string | null;
    try {
      digest = await this.#digests.read(what.instance);
    } catch (error) {
      return { kind: 'again', because: `Cannot read the digest of the node's files: ${errorMessage(error)}` };
    }
    return this.#act({ ...what, script: `recorded_digest=${quoted(digest ?? '')}\n${what.script}` }, call);
  }

  async #act(what: NodeAction, call: Call): Promise<Outcome> {
    const { site, sshPool, now } = this.#parts;
    const { instance, root, script, more } = what;
    const node = site.nodes.find((one) => one.instance === instance);
    if (node === undefined)
      return { kind: 'refused', because: `${instance} is not an instance of ${site.name}.` };
    const way = { open: () => sshPool.open(instance, openMs, root), drop: () => sshPool.drop(instance) };
    const words = [node.unit ?? site.unit, node.data, node.volume, ...(more?.(node) ?? [])];
    return changeGuest(
      way,
      {
        script: withLeaveCommand(withNodeVariables(script, node, root), site.leaveCommand),
        arguments: words,
      },
      { notAfter: call.notAfter, now },
    );
  }
}
