import {
  buildStoppedGuard,
  dataPath,
  discardStagedSnapshot,
  runAsRoot,
  stagedPath,
  stagingPath,
} from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { type ArchiveSupport, CommandFailed } from '@moult/service';
import type { Member } from './members.js';
import { createOldImageRefusal } from './point-in-time.js';
import type { RestoreNodes } from './restore-nodes.js';
import { SourceArchive } from './source-archive.js';
import { discardCopies } from './staged-copies.js';

/** How long a recovery may show no progress (ms). Its last checkpoint shows none. */
const stallMs = 1_800_000;

/** The least time between two lines of progress (ms). */
const reportMs = 15_000;

/** Marks a recovered copy that has passed the service's check. Root owns its folder, and a new recovery empties that. */
const checkedPath = `${stagingPath}/checked`;

/** How suitable a node is for the recovery, best first. A recovery that has begun must continue where it is. */
const places = ['checked', 'begun', 'follower'];

/** The node that recovers the data. */
interface Seed {
  readonly member: Member;
  readonly isChecked: boolean;
}

/** The stages of a restore that bring a point in time to the nodes. Each is idempotent. */
export class ArchiveData {
  readonly #nodes: RestoreNodes;
  readonly #support: ArchiveSupport;
  readonly #restore: string;
  readonly #recovery: Parameters<ArchiveSupport['buildRecoveryScript']>[0];
  /** Null if the cluster reads its own archive. */
  readonly #source: SourceArchive | null;

  constructor(
    nodes: RestoreNodes,
    restore: string,
    { time, environment }: Record<'environment' | 'time', string>,
  ) {
    const { session } = nodes.leased;
    const support = nodes.target.service.backup?.archive;
    if (support === undefined) throw new Error('No node can read an archive.');
    const isCopy = environment !== session.config.environment;
    this.#nodes = nodes;
    this.#support = support;
    this.#restore = restore;
    this.#source = isCopy ? new SourceArchive(session, environment) : null;
    this.#recovery = {
      folder: stagedPath(restore),
      time,
      serviceVersion: nodes.serviceVersion,
      ...(isCopy && { source: { bucket: session.stateBucket, environment } }),
    };
  }

  /** Safety rule: the recovery and its check precede the first stop, because only then is it known that the archive has the data. */
  async prepare(): Promise<void> {
    const { leased, members, target } = this.#nodes;
    await this.#requireCopySupport();
    await this.#flush();
    try {
      await this.#recover(await this.#chooseSeed());
    } catch (error) {
      leased.signals.leave.throwIfAborted();
      await discardCopies(leased, target, members);
      throw CommandFailed.of('backup-incompatible', 4, `No data was replaced. ${errorMessage(error)}`);
    }
  }

  async load(revokedLogins: readonly string[]): Promise<void> {
    const nodes = this.#nodes;
    const { description: cluster, service } = nodes.target;
    for (const member of nodes.members) await nodes.stop(member);
    const seed = await this.#chooseSeed();
    const snapshot = await this.#recover(seed);
    // The input must not depend on the clock, because a repeated load may skip a node.
    const source = '/run/moult-recovered';
    const hasArchive = nodes.leased.session.release.archive !== undefined;
    const input = { cluster, restore: this.#restore, ageMs: 0, volume: dataPath, source, hasArchive };
    for (const member of nodes.members) {
      const load = this.#support.buildLoadScript(
        { ...input, node: member.name, isCopy: this.#source !== null, revokedLogins },
        this.#recovery,
        member === seed.member,
      );
      const script = `${buildStoppedGuard(service.name)}\ncat >${source}\n${load}\nsync -f ${dataPath}`;
      await runAsRoot(nodes.scripts(member), script, snapshot).catch((error: unknown) => {
        nodes.leased.signals.leave.throwIfAborted();
        throw nodes.createHalt(errorMessage(error));
      });
    }
    await discardStagedSnapshot(nodes.scripts(seed.member));
  }

  /** Safety rule: an older image would ignore the source, and recover this cluster's own archive instead. */
  async #requireCopySupport(): Promise<void> {
    if (this.#source === null) return;
    const { members, leased } = this.#nodes;
    const script = `[ -x '${this.#support.copyProgram ?? ''}' ] || printf missing`;
    for (const member of members)
      if ((await this.#run(member, 'to list its programs', script)) === 'missing')
        throw createOldImageRefusal(`The image of ${member.name}`, leased.session.hints);
  }

  async #flush(): Promise<void> {
    const { leased, members } = this.#nodes;
    const { flushScript } = this.#support;
    if (this.#source !== null) return this.#source.flush(flushScript);
    for (const member of members)
      await runAsRoot(this.#nodes.scripts(member), flushScript).catch((error: unknown) =>
        leased.session.say(`warning: the archive may lack the latest writes. ${errorMessage(error)}`),
      );
  }

  /** Mounts every volume, and prefers a follower, because the recovery loads its node's volume and may fill most of it. */
  async #chooseSeed(): Promise<Seed> {
    const script = `if [ -d ${this.#recovery.folder} ]; then
  if [ -e ${checkedPath} ]; then printf checked; else printf begun; fi
elif ${this.#support.isFollowerScript ?? 'false'}; then printf follower; fi`;
    const found = new Map<string, Member>();
    for (const member of this.#nodes.members) {
      await this.#nodes.mount(member);
      const place = await this.#run(member, 'to report its role', script);
      if (!found.has(place)) found.set(place, member);
    }
    const member = places.map((place) => found.get(place)).find(Boolean) ?? this.#nodes.members[0];
    if (member === undefined) throw new Error('The cluster has no node.');
    return { member, isChecked: found.has('checked') };
  }

  /** Recovers and checks the data unless that is done, and returns the snapshot that every node loads. */
  async #recover({ member, isChecked }: Seed): Promise<Uint8Array> {
    if (isChecked) return (await this.#waitForRecovery(member, null)).snapshot;
    const { session, signals } = this.#nodes.leased;
    const { summary, snapshot } = await this.#waitForRecovery(member, this.#source).finally(async () => {
      // After an interrupt the recovery continues on the node, until its permission expires.
      if (!signals.leave.aborted) await this.#source?.close();
    });
    session.say(`${member.name} has recovered the data ${summary}`);
    await this.#check(member);
    return snapshot;
  }

  async #check(member: Member): Promise<void> {
    const script = this.#support.buildCheckScript?.(this.#recovery);
    if (script !== undefined) {
      const { state, summary } = parseReport(await this.#run(member, 'to check the data', script));
      if (state !== 'done') throw this.#createFailure(member, summary);
      this.#nodes.leased.session.say(`${member.name} has checked the data: ${summary}`);
    }
    await this.#run(member, 'to record the check', `sync -f ${stagingPath}\n: >${checkedPath}`);
  }

  /** Waits for the recovery as long as it makes progress. It continues on the node if this command is interrupted. */
  async #waitForRecovery(member: Member, source: SourceArchive | null): Promise<Report> {
    const nodes = this.#nodes;
    const { say, now } = nodes.leased.session;
    const script = this.#support.buildRecoveryScript(this.#recovery);
    let [last, saidAt] = ['', 0];
    for (;;) {
      const before = last;
      // The key is passed on standard input, so that it is in no argument list or log.
      const key = await source?.open();
      last = await nodes.wait(
        `the recovery on ${member.name}`,
        async () => {
          const value = await runAsRoot(
            nodes.scripts(member),
            before === '' ? script : `sleep 1\n${script}`,
            key,
          );
          return value === before ? { kind: 'not-yet', because: 'no progress yet' } : { kind: 'done', value };
        },
        stallMs,
      );
      const report = parseReport(last);
      if (report.state === 'done') return report;
      if (report.state !== 'working') throw this.#createFailure(member, report.summary);
      if (now().getTime() - saidAt < reportMs) continue;
      saidAt = now().getTime();
      say(`${member.name} is recovering the archive beside its data: ${report.summary}`);
    }
  }

  #run(member: Member, purpose: string, script: string): Promise<string> {
    const nodes = this.#nodes;
    return nodes.retry(`${member.name} ${purpose}`, () => runAsRoot(nodes.scripts(member), script));
  }

  #createFailure({ name }: Member, because: string): CommandFailed {
    return this.#nodes.createHalt(`${name} cannot recover ${this.#recovery.time}: ${because}`);
  }
}

/** The output of a service's recovery script or check script. */
interface Report {
  readonly state: string | undefined;
  readonly summary: string;
  readonly snapshot: Uint8Array;
}

function parseReport(output: string): Report {
  const [, state, summary = output, snapshot = ''] = /^(\w+) (.*)\n?(.*)/.exec(output) ?? [];
  return { state, summary: summary.trim(), snapshot: Buffer.from(snapshot, 'base64') };
}
