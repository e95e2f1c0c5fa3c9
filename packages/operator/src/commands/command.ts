import type { Adopted } from '../adopted/with-managed.js';
import type { DefinedCluster } from '../locate/defined-cluster.js';
import type { LocatedCluster, StartTraits } from '../locate/located-cluster.js';
import type { Frontend } from '../messages/frontend.js';
import type {
  ClusterSession,
  CommandSession,
  MemberSession,
} from '../provisioned/session/cluster-session.js';
import type { SessionOptions } from '../provisioned/session/open-session.js';
import type { Confirm } from '../rollout/confirm-write-loss.js';
import type { AdmissionRows } from '../state/operation.js';
import type { ApplyOptions, LossOptions, RolloutOptions } from './api.js';

/** How the command line names a cluster: `moult COMMAND ENV`, `RELEASE COMMAND`, or `moult cluster COMMAND NAME`. */
export type Spelling = 'adopted' | 'defined' | 'release';

/** An option of a command. Its key in the request is its long flag in camel case, without `no-`. */
export interface OptionDeclaration {
  /** In Commander's syntax, such as `-f, --follow` or `--out <file>`. */
  readonly flags: string;
  /** The description in the help text. */
  readonly says: string;
  /** The type of the value. `file` is the text of the named file, and `names` a list. Default: text. */
  readonly value?: 'count' | 'deadlines' | 'file' | 'names' | 'number';
  /** The keys of the options that cannot be combined with this one. */
  readonly conflicts?: readonly string[];
  readonly isRequired?: true;
  /** The spellings that have this option. Default: all. */
  readonly spellings?: readonly Spelling[];
}

/** The options of a request that every run obeys. */
export type RunOptions = Omit<LossOptions & RolloutOptions, 'signal'> & Pick<ApplyOptions, 'verifyWrites'>;

/** The part of a command that help, completion and the parser need. Loading it loads no AWS client. */
export interface Declaration extends StartTraits {
  readonly name: string;
  /** The heading in `moult help all`. */
  readonly group: 'Change' | 'Control a run' | 'Data and credentials' | 'Inspect';
  /** The line in `moult help`. */
  readonly summary: string;
  /** The description in the command's own help text, for each spelling that differs from `default`. Default: the summary. */
  readonly says?: Readonly<Partial<Record<Spelling | 'default', string>>>;
  /** Typical arguments, for the example in the help text. */
  readonly example?: Readonly<Partial<Record<Spelling | 'default', string>>>;
  /** Whether it deletes machines, data or records, or cannot be undone. It is never suggested for a typo. */
  readonly isDestructive?: true;
  /** The kinds of cluster that it supports. */
  readonly clusters: readonly LocatedCluster['kind'][];
  /** The spellings that have it. Default: each one that can name such a cluster. */
  readonly spellings?: readonly Spelling[];
  /** Its operands after the cluster: their key in the request, their form in Commander's syntax, and their description. */
  readonly operands?: { readonly key: string; readonly are: string; readonly says: string };
  readonly options: readonly OptionDeclaration[];
  /** What `--json` prints: the command's own `document`, or the `result` that all commands share. `always` prints the document even without it. */
  readonly json?: 'always' | 'document' | 'result';
  /** `events`: it has `--events`. `steps`: it also shortens its output unless `--verbose` is given. */
  readonly progress?: 'events' | 'steps';
}

/** The functions of a command. Each returns the command's result, or rejects with `CommandFailed` or `CommandStopped`. */
export interface Implementation<Request, Result, Session = CommandSession> {
  /** Throws if the request is invalid. It is called before anything is read. */
  readonly checkRequest?: (request: Request) => unknown;
  /** Runs a request that needs only the definition. Returns undefined if it needs the cluster. */
  readonly runOnDefinition?: (
    definition: DefinedCluster,
    request: Request,
    frontend: Frontend,
  ) => Promise<Result> | undefined;
  /** Replaces `runProvisioned` in a command that needs no existing cluster. */
  readonly runInAccount?: (options: SessionOptions, request: Request) => Promise<Result>;
  readonly runProvisioned?: (cluster: OpenProvisioned<Session>, request: Request) => Promise<Result>;
  readonly runAdopted?: (cluster: OpenAdopted, request: Request) => Promise<Result>;
}

/** A command that changes no existing cluster. Its session cannot take the lease. */
interface ReadCommand<Request, Result> extends Declaration {
  readonly admission: 'read';
  readonly load: () => Promise<Implementation<Request, Result, MemberSession>>;
}

interface ChangeCommand<Request, Result> extends Declaration {
  /** Its row in the admission table, which `execute` consults. */
  readonly admission:
    | Exclude<AdmissionRows, 'read'>
    | ((request: Request, cluster: { readonly isThrowaway: boolean }) => AdmissionRows);
  readonly load: () => Promise<Implementation<Request, Result>>;
}

/** A command on one cluster. */
export type Command<Request, Result = void> = ChangeCommand<Request, Result> | ReadCommand<Request, Result>;

/** A command of the catalogue, whatever its request and result. */
export type ClusterCommand = Command<never, unknown>;

interface OpenCluster {
  /** Null for a ready-made release, and for `moult cluster`. */
  readonly definition: DefinedCluster | null;
  /** The command's environment variables. */
  readonly variables: NodeJS.ProcessEnv;
  readonly confirm: Confirm;
}

/** A cluster that Moult has created, as a command receives it. A command names the narrowest session that it needs. */
export interface OpenProvisioned<Session = ClusterSession> extends OpenCluster {
  readonly session: Session;
}

/** An adopted cluster, as a command receives it. */
export interface OpenAdopted extends OpenCluster, Adopted {}

/** The key of an option in a request. Pure. */
export function findOptionKey({ flags }: OptionDeclaration): string {
  const [, name = ''] = /--(?:no-)?([a-z-]+)/.exec(flags) ?? [];
  return name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** Whether a spelling has a command. Pure. */
export function hasCommand(spelling: Spelling, { clusters, spellings }: Declaration): boolean {
  if (spellings !== undefined) return spellings.includes(spelling);
  return spelling === 'defined' || clusters.includes(spelling === 'release' ? 'provisioned' : 'adopted');
}

/** The definition of a cluster, for a command that only the spelling `defined` has. */
export function requireDefinition({ definition }: OpenCluster): DefinedCluster {
  if (definition === null) throw new Error('This command needs a cluster of moult.config.ts.');
  return definition;
}
