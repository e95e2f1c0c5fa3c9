import type { AccountInvocation } from '../adopted/cluster/account.js';
import type { DefinedCluster } from './defined-cluster.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { CommandHints } from '../messages/command-hints.js';
import type { CommandStart } from '../account/command-setup.js';
import type { SessionOptions } from '../provisioned/session/open-session.js';

interface Located {
  readonly hints: CommandHints;
  /** The command's environment variables. */
  readonly variables: NodeJS.ProcessEnv;
  /** Null for a ready-made release, and for `moult cluster`. */
  readonly definition: DefinedCluster | null;
}

/** A cluster that Moult creates. */
export interface LocatedProvisioned extends Located {
  readonly kind: 'provisioned';
  /** Merges the cluster's settings. Throws if one is missing, which a command that needs only the definition must not notice. */
  readonly readStart: () => Pick<CommandStart, 'cloud' | 'credentials'> &
    Pick<SessionOptions, 'auth' | 'checks' | 'config' | 'home' | 'lifetime' | 'places' | 'release'>;
  readonly observers?: Pick<ClusterSession, 'onApplied' | 'onTerraformCall'>;
}

/** A cluster that has an adoption record. */
export interface LocatedAdopted extends Located, Pick<AccountInvocation, 'options' | 'services'> {
  readonly kind: 'adopted';
  /** The name of the record. */
  readonly name: string;
}

/** Where a cluster is, and how hints name it. Locating a cluster reads nothing from AWS. */
export type LocatedCluster = LocatedAdopted | LocatedProvisioned;

/** How a command is started. */
export interface StartTraits extends Pick<CommandStart, 'credentials' | 'interrupts'> {
  /** `own`: the command chooses a definition itself. The others get the recorded one, which edits in the working tree cannot affect. */
  readonly definition?: 'own';
  /** `whole`: it reads all of the definition. The others read only the keys that reach the cluster, so that an unfinished edit does not block a rollback. */
  readonly scope?: 'whole';
  /** `throwaway`: the command needs no environment of a release, because it creates its own or spans all of them. */
  readonly environment?: 'throwaway';
  /** `required`: an invalid definition fails the command also under `moult cluster`. It must not block others, such as a rollback. */
  readonly checks?: 'required';
}
