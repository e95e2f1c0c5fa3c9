import type {
  Environment,
  ExpectedEnd,
  ImageFacts,
  NodeFacts,
  ReportParts,
  TerraformChange,
} from '@moult/report';
import type { AskedSpeed } from './speed.js';
import type { ReadBack } from '../traffic/read-back.js';
import type { ClientsResult } from '../clients/messages.js';
import type { RunRead } from '../watch/journal.js';

/** A call that took a volume off an instance, as the cloud saw it. */
export interface DetachSeen {
  readonly time: string;
  readonly volume: string;
  readonly forced: 'yes' | 'no';
}

/** Everything that was seen of a rehearsal, before anybody judges it. */
export interface Evidence {
  readonly run: RunRead;
  /** Another run that the scenario began after it; null: there was none. */
  readonly followed: RunRead | null;
  readonly expected: ExpectedEnd;
  readonly releaseBefore: string;
  readonly images: { readonly from: ImageFacts; readonly to: ImageFacts };
  /** The changes of the Terraform plans that the scenario applied; null if this process applied none. */
  readonly terraform: readonly TerraformChange[] | null;
  readonly nodes: readonly NodeFacts[];
  readonly faults: ReportParts['faults'];
  readonly watched: ClientsResult;
  readonly readBack: ReadBack;
  /** Without a leader: how many nodes hold each key. `readBack` then has every node's whole copy. */
  readonly replicationFactor?: number;
  readonly loaded: { readonly values: ReadonlyMap<string, string>; readonly readBack: ReadBack };
  /** Null where the cloud keeps no record of calls that we may read. */
  readonly detaches: readonly DetachSeen[] | null;
  /** What the scenario itself saw, as checks. */
  readonly scenario: ReportParts['checks'];
  /** Whether the scenario itself takes leaders away; where it does, nobody counts terms. */
  readonly leadership: 'planned' | 'disturbed';
  readonly maxOutageMs: number;
  /** The budgets that decide however busy the host was. */
  readonly asked: AskedSpeed;
  readonly environment: Environment;
}
