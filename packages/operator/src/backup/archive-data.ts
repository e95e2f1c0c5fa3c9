import { buildStoppedGuard, dataPath, discardStagedSnapshot, runAsRoot, stagedPath } from '@moult/aws';
import { errorMessage } from '@moult/rolling-upgrade';
import { type ArchiveSupport, CommandFailed } from '@moult/service';
import type { Member } from './members.js';
import type { RestoreNodes } from './restore-nodes.js';
import { discardCopies } from './staged-copies.js';

/** How long a recovery may show no progress (ms). Its last checkpoint shows none. */
const stallMs = 1_800_000;

/** The least time between two lines of progress (ms). */
const reportMs = 15_000;

/** The stages of a restore that bring a point in time to the nodes. Each is idempotent. */
export class ArchiveData {
  readonly #nodes: RestoreNodes;
  readonly #support: ArchiveSupport;
  readonly #restore: string;
  readonly #recovery: Parameters<ArchiveSupport['buildRecoveryScript']>[0];
  readonly #seed: Member;

  constructor(nodes: RestoreNodes, restore: string, time: string) {
    const { service, description } = nodes.target;
    const seed = nodes.members.find(({ name }) => name === description.nodes[0]?.name);
    if (seed === undefined || service.backup?.archive === undefined)
      throw new Error('No node can read an archive.');
    this.#nodes = nodes;
    this.#support = service.backup.archive;
    this.#restore = restore;
    this.#recovery = { folder: stagedPath(restore), time, serviceVersion: nodes.serviceVersion };
    this.#seed = seed;
  }

  /** Safety rule: the whole recovery precedes the first stop, because only then is it known that the archive reaches the time. */
  async prepare(): Promise<void> {
    const { leased, members, target } = this.#nodes;
    const { say } = leased.session;
    for (const member of members)
      await runAsRoot(this.#nodes.scripts(member), this.#support.flushScript).catch((error: unknown) =>
        say(`warning: the archive may lack the latest writes. ${errorMessage(error)}`),
      );
    try {
      say(`${this.#seed.name} has recovered the data ${(await this.#recover()).summary}`);
    } catch (error) {
      leased.signals.leave.throwIfAborted();
      await discardCopies(leased, target, members);
      throw CommandFailed.of('backup-incompatible', 4, `No data was replaced. ${errorMessage(error)}`);
    }
  }

  async load(): Promise<void> {
    const nodes = this.#nodes;
    const { description: cluster, service } = nodes.target;
    for (const member of nodes.members) await nodes.stop(member);
    const { snapshot } = await this.#recover();
    // The input must not depend on the clock, because a repeated load may skip a node.
    const source = '/run/moult-recovered';
    const input = { cluster, restore: this.#restore, ageMs: 0, volume: dataPath, source, hasArchive: true };
    for (const member of nodes.members) {
      await nodes.mount(member);
      const load = this.#support.buildLoadScript(
        { ...input, node: member.name },
        this.#recovery,
        member === this.#seed,
      );
      const script = `${buildStoppedGuard(service.name)}\ncat >${source}\n${load}\nsync -f ${dataPath}`;
      await runAsRoot(nodes.scripts(member), script, snapshot).catch((error: unknown) => {
        nodes.leased.signals.leave.throwIfAborted();
        throw nodes.createHalt(errorMessage(error));
      });
    }
    await discardStagedSnapshot(nodes.scripts(this.#seed));
  }

  /** Waits for the recovery as long as it makes progress. It continues on the node if this command is interrupted. */
  async #recover(): Promise<{ readonly summary: string; readonly snapshot: Uint8Array }> {
    const [nodes, seed] = [this.#nodes, this.#seed];
    const { say, now } = nodes.leased.session;
    const script = this.#support.buildRecoveryScript(this.#recovery);
    await nodes.mount(seed);
    let [last, saidAt] = ['', 0];
    for (;;) {
      const before = last;
      last = await nodes.wait(
        `the recovery on ${seed.name}`,
        async () => {
          const value = await runAsRoot(nodes.scripts(seed), before === '' ? script : `sleep 1\n${script}`);
          return value === before ? { kind: 'not-yet', because: 'no progress yet' } : { kind: 'done', value };
        },
        stallMs,
      );
      const [, state, summary = last, snapshot = ''] = /^(\w+) (.*)\n?(.*)/.exec(last) ?? [];
      if (state === 'done') return { summary, snapshot: Buffer.from(snapshot, 'base64') };
      if (state !== 'working')
        throw nodes.createHalt(`${seed.name} cannot recover ${this.#recovery.time}: ${summary.trim()}`);
      if (now().getTime() - saidAt < reportMs) continue;
      saidAt = now().getTime();
      say(`${seed.name} is recovering the archive beside its data: ${summary}`);
    }
  }
}
