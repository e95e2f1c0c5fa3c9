import {
  type Environment,
  type ExpectedEnd,
  type Finalized,
  type ImageFacts,
  intervalsOf,
  type NodeFacts,
  type ObservedLoad,
  type ReportParts,
  type TerraformCall,
  type TerraformChange,
} from '@moult/report/internal';
import type { Interval } from '@moult/history-checker/internal';
import type { ReadBack } from '@moult/operator/internal/traffic';
import type { ScriptedWorkload } from '@moult/service';
import type { RequestedSpeed } from './speed.js';
import type { ClientsResult } from '../clients/messages.js';
import type { RunRead } from '../watch/journal.js';

/** A DetachVolume call, as the cloud recorded it. */
export interface RecordedDetach {
  readonly time: string;
  readonly volume: string;
  readonly forced: 'yes' | 'no';
}

/** The raw observations of a rehearsal, which the checks evaluate. */
export interface Evidence {
  readonly run: RunRead;
  /** A second run that the scenario started after the upgrade, such as a rollback; null if there was none. */
  readonly followed: RunRead | null;
  /** The finalization that followed the upgrade; undefined if none began. */
  readonly finalized?: Finalized | undefined;
  readonly expected: ExpectedEnd;
  readonly releaseBefore: string;
  readonly images: { readonly from: ImageFacts; readonly to: ImageFacts };
  /** The changes of the Terraform plans that the scenario applied; null if this process applied none. */
  readonly terraform: readonly TerraformChange[] | null;
  /** The Terraform commands that this process ran during the scenario. */
  readonly terraformCalls?: readonly TerraformCall[];
  readonly nodes: readonly NodeFacts[];
  readonly faults: ReportParts['faults'];
  readonly watched: ClientsResult;
  /** Set with `--load heavy`. */
  readonly load?: ObservedLoad | undefined;
  readonly readBack: ReadBack;
  /** Set for a described service. */
  readonly scripted?: Pick<ScriptedWorkload, 'sampling' | 'scripts'> | undefined;
  /** For a leaderless service: how many nodes hold each key. If set, `readBack` lists all keys that each node stores. */
  readonly replicationFactor?: number;
  readonly loaded: { readonly values: ReadonlyMap<string, string>; readonly readBack: ReadBack };
  /** The DetachVolume calls made during the rehearsal; null if the cloud has no readable log of API calls. */
  readonly detaches: readonly RecordedDetach[] | null;
  /** The scenario's own checks. */
  readonly scenario: ReportParts['checks'];
  /** Whether the scenario disrupts leaders on purpose (`disturbed`). If so, the check on the number of elections is skipped. */
  readonly leadership: 'planned' | 'disturbed';
  readonly maxOutageMs: number;
  /** Which speed limits the user set explicitly. Exceeding those fails the rehearsal even if the host was overloaded. */
  readonly asked: RequestedSpeed;
  readonly environment: Environment;
}

/** The steps that a write pause may fall into: those of the upgrade, and a rollback or a finalization after it. Pure. */
export function listIntervals({ run, followed, finalized }: Evidence): readonly Interval[] {
  return [
    ...intervalsOf(run.entries),
    ...intervalsOf(followed?.entries ?? []),
    ...(finalized === undefined ? [] : [{ name: 'finalize', from: finalized.from, to: finalized.to }]),
  ];
}
