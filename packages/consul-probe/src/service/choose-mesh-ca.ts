import type { MeshRoot } from '../snapshot/contents.js';
import { isConstrained } from './mesh-ca.js';
import { type MeshRecord, toMeshRecord } from './mesh-record.js';

/** The facts about the service mesh CA before a restore. */
export interface MeshFacts {
  readonly environment: string;
  /** The CA that a server has shown. Without a leader, that server's data may be outdated. Null if no server could show it. */
  readonly shown: { readonly root: MeshRoot | null; readonly hasLeader: boolean } | null;
  readonly backup: MeshRoot | null;
  readonly isOwnBackup: boolean;
  readonly recorded: MeshRecord | null;
}

/** Where a restored cluster's CA comes from. */
export type MeshChoice =
  | { readonly source: 'backup' | 'server' }
  /** `warning` is null if there is no sign that the cluster ever had a CA. */
  | { readonly source: 'new'; readonly warning: string | null };

/** Chooses the CA with which running agents keep working, if there is one that is safe to use. Pure. */
export function chooseMeshCa(facts: MeshFacts): MeshChoice {
  if (isShownCurrent(facts)) return { source: 'server' };
  const obstacle = findBackupObstacle(facts);
  if (obstacle === null) return { source: 'backup' };
  if (facts.backup === null && (facts.recorded?.root ?? '') === '') return { source: 'new', warning: null };
  return {
    source: 'new',
    warning: `The cluster gets a new service mesh CA and trust domain, because no server can show the current CA, and ${obstacle}. Restart all client agents and mesh proxies after the restore. An agent with a certificate from the servers is cut off until then.`,
  };
}

/** The empty cluster of an interrupted restore has a CA too, but in another trust domain, which no rotation changes. */
function isShownCurrent({ shown, recorded }: MeshFacts): boolean {
  if (shown === null) return false;
  if (shown.root === null) return shown.hasLeader && recorded === null;
  if (recorded === null) return true;
  const { trustDomain, certificate, retired = [] } = shown.root;
  if (shown.hasLeader) return trustDomain === recorded.trustDomain;
  // A server that does not know the recorded root has outdated data.
  return [certificate, ...retired].some(
    (one) => toMeshRecord({ trustDomain, certificate: one }).root === recorded.root,
  );
}

/**
 * Safety rule: a backup's CA is used only if it is this cluster's current one, and has the name constraints. Another cluster's CA would let
 * its agents in, a retired one may have leaked, and emptied servers certify agents whatever the CA allows.
 */
function findBackupObstacle({ environment, backup, isOwnBackup, recorded }: MeshFacts): string | null {
  if (backup === null) return 'the backup has none';
  if (!isOwnBackup) return "the backup is another cluster's";
  if (recorded !== null && toMeshRecord(backup).root !== recorded.root)
    return 'it has been replaced since the backup';
  return isConstrained(backup, environment) ? null : "the backup's CA lacks name constraints";
}
