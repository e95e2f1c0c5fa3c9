import type { GroupSurvey, ScalingGroupClient } from '@moult/aws/internal';
import { done } from '@moult/rolling-upgrade';
import {
  type Call,
  type EffectOf,
  errorMessage,
  type GroupEffect,
  groupProcesses,
  type ObservedScalingGroup,
  type Outcome,
  type Restarts,
  type ScalingGroup,
} from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, MemberReplacement } from '@moult/service';
import type { Account } from './cluster/account.js';
import { type AdoptedCluster, rewriteAdopted } from './cluster/record.js';
import type { Roster } from './cluster/roster.js';
import { describeRefresh } from './group-blockers.js';
import { suspendGroups } from './suspended-groups.js';
import { GroupMembers, type Identify } from './group/group-members.js';
import type { SurveyedMachine } from './survey/machines.js';

/** The parts of a {@link GroupConnection}. */
export interface GroupParts {
  readonly account: Account;
  readonly client: Pick<ScalingGroupClient, 'change' | 'survey' | typeof Symbol.dispose>;
  readonly roster: Roster;
  readonly replacement: MemberReplacement;
  readonly connection: ClusterConnection;
  readonly identify: Identify;
  readonly inspect: (instance: string) => Promise<SurveyedMachine>;
  /** Stops units, also one whose stop command leaves the cluster. */
  readonly units: Pick<Restarts, 'control'>;
}

/** The engine's port to the Auto Scaling group of an adopted cluster, and to the members on its instances. */
export class GroupConnection implements Disposable, ScalingGroup {
  readonly replacement: MemberReplacement;
  readonly #parts: GroupParts;
  readonly #members: GroupMembers;
  #stored: AdoptedCluster;

  constructor(parts: GroupParts) {
    const { roster, identify } = parts;
    this.#parts = parts;
    this.replacement = parts.replacement;
    this.#members = new GroupMembers(roster, identify);
    this.#stored = roster.cluster;
  }

  /** The cluster's record with its current nodes. */
  get cluster(): AdoptedCluster {
    return this.#parts.roster.cluster;
  }

  /** Finds the members on the group's instances, which it may have replaced since the last command. It stores nothing. */
  async discover(): Promise<GroupSurvey> {
    const survey = await this.survey();
    this.#members.update(survey.group, []);
    await this.#members.settle();
    return { ...survey, group: this.#members.update(survey.group, []) };
  }

  /** Inspects the machine of every node. */
  inspectNodes(): Promise<readonly SurveyedMachine[]> {
    return Promise.all(this.cluster.nodes.map(({ instance }) => this.#parts.inspect(instance)));
  }

  /** Observes the group without its members. */
  async survey(): Promise<GroupSurvey> {
    const survey = await this.#parts.client.survey();
    const { group, refresh } = survey;
    const blockers = [...group.blockers, ...describeRefresh(group.name, refresh, this.#parts.account.region)];
    return { ...survey, group: { ...group, blockers } };
  }

  /** Safety rule: a successor is in the stored record before the journal can name it, so that any later command reaches it. */
  async look(members: readonly string[]): Promise<ObservedScalingGroup> {
    const group = this.#members.update((await this.survey()).group, members);
    await this.store();
    return group;
  }

  /** Stores the record, if its nodes have changed. */
  async store(): Promise<void> {
    const { cluster } = this;
    if (cluster === this.#stored) return;
    const { clients, stateBucket } = this.#parts.account;
    await rewriteAdopted(clients.s3, stateBucket, cluster);
    this.#stored = cluster;
  }

  suspend(processes: readonly string[]): Promise<void> {
    return suspendGroups(this.#parts.account, this.cluster, processes);
  }

  async change(effect: GroupEffect, call: Call): Promise<Outcome> {
    if (effect.kind === 'remove-peer') return attempt(this.#removePeer(effect, call));
    // The last observation may have been too old to show that another process runs.
    if (effect.kind === 'resume-process')
      await this.suspend(groupProcesses.filter((one) => one !== effect.process));
    return this.#parts.client.change(effect, call);
  }

  [Symbol.dispose](): void {
    this.#parts.client[Symbol.dispose]();
  }

  async #removePeer({ address, instance }: EffectOf<'remove-peer'>, call: Call): Promise<void> {
    const { connection, units } = this.#parts;
    if (connection.now() >= call.notAfter)
      throw new Error('The lease expired before the call could be sent.');
    const { nodes } = this.cluster;
    const own = nodes.find((node) => node.instance === instance);
    const staying = nodes.filter((node) => node.address !== address).map(({ name }) => name);
    const running = own && {
      node: own.name,
      stop: async (): Promise<void> => {
        const stopped = await units.control({ kind: 'stop-units', instance: own.instance }, call);
        if (stopped.kind !== 'done') throw new Error(stopped.because);
      },
    };
    await this.replacement.removePeer({
      connection: { ...connection, nodes: staying },
      address,
      ...(running && { running }),
    });
  }
}

/** The outcome of a service's operation, which is repeated for as long as it rejects. */
export function attempt(operation: Promise<void>): Promise<Outcome> {
  return operation.then(
    () => done(),
    (error: unknown) => ({ kind: 'again', because: errorMessage(error) }),
  );
}
