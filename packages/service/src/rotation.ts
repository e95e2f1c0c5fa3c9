import type { AccessContext } from './access.js';
import type { ClusterLayout, SecretStore } from './cluster.js';
import type { ClusterConnection } from './connection.js';
import type { NextStep } from './command-failed.js';

/** A transition between two stages of a rotation. `from` is null at the start of the rotation, and `to` is null at its end. */
export interface RotationStep {
  readonly from: string | null;
  readonly to: string | null;
}

/** The cluster whose secrets are rotated. */
export interface RotationContext {
  readonly description: ClusterLayout;
  readonly reach: ClusterConnection;
  /** Operator-only secrets. Resolves to undefined if the caller may not read them. */
  readonly operators?: () => Promise<SecretStore | undefined>;
  /** `ready`: the operator has confirmed that applications have the files for the next stage. */
  readonly applications?: 'ready' | 'unknown';
  /** The command that was run, and a function that formats another one for this cluster, for error messages. */
  readonly typed?: { readonly again?: string; other(command: string, args?: string): string };
  /** Returns another command for this cluster as the next step of a `CommandFailed`. */
  readonly suggest?: (command: string, args?: string) => NextStep;
  /** Prints a line for the operator. */
  readonly say?: (line: string) => void;
  /** The current time, in milliseconds since the epoch. */
  readonly now: number;
}

/**
 * Rotates a running cluster's secrets in stages. After each stage that changes the secrets that nodes read, every node is replaced before
 * the next stage begins.
 */
export interface Rotation {
  /** Returns the lines to print before the rotation begins, or null if there is nothing to do. */
  plan?(secrets: SecretStore): Promise<readonly string[] | null>;
  /** Rejects if the step must not begin. Called before anything is written. */
  check?(secrets: SecretStore, step: RotationStep, context: RotationContext): Promise<void>;
  /** For `--remove-agents`: makes the cluster forget these agents, which would hold the rotation up. Rejects if one of them is running. */
  removeAgents?(names: readonly string[], context: RotationContext): Promise<void>;
  /** Returns the stage after `stage`. The direction `back` leads to the secrets from before the rotation. */
  next(stage: string | null, direction: 'forward' | 'back'): string | null;
  /** Writes the secrets of a stage; must be idempotent. `changed`: every node has to be replaced before the next step. */
  write(secrets: SecretStore, step: RotationStep, context: RotationContext): Promise<'changed' | 'unchanged'>;
  /** Describes the cluster at a stage. */
  says(stage: string): string;
  /** Set if the rotation replaces all certificates and `write` queries no member, so that it can be completed after they have expired. */
  readonly isOffline?: true;
  /** Completes the line "done: …". Omit if the rotation makes the nodes load new secrets. */
  readonly done?: string;
  /** A sentence about what the operator still has to do after a completed rotation. */
  readonly afterwards?: string;
}

/** Replaces certificates without a rotation, which needs members that accept each other and so cannot replace expired ones. */
export interface CertificateSupport {
  /** Whether the node secret with this name holds certificates that members may be using. */
  isCertificate(name: string): boolean;
  /** Stores valid certificates. It must query no member, and be safe to repeat after a kill. */
  reissue(secrets: SecretStore, context: RotationContext): Promise<void>;
  /** The systemd units that load the stored certificates when they start. */
  readonly units: readonly string[];
  /**
   * Issues certificates from the current CA for the nodes whose stored ones do not have exactly their `certificateNames`. Returns them by
   * secret name, and stores nothing. Omit if the service does not support `network.certificateNames`.
   */
  issueForNames?(
    stores: { readonly nodes: SecretStore; readonly operators: SecretStore | undefined },
    nodes: ClusterLayout['nodes'],
  ): Promise<ReadonlyMap<string, string>>;
}

/** A password rotation that has begun. */
export interface PasswordContext extends AccessContext {
  /** The nodes that have a running instance. After an interruption, some may be missing or unhealthy. */
  readonly running: readonly string[];
  /** Returns the new value of a password secret, in base64url. It is the same in every attempt. */
  readonly next: (name: string) => string;
}

/** Rotates the passwords among the nodes' secrets, without replacing a node. */
export interface PasswordRotation {
  /** The names of the secrets. */
  readonly names: readonly string[];
  /** Rejects if the rotation must not begin. All members are healthy. */
  check?(connection: ClusterConnection): Promise<void>;
  /** Makes the members use the new passwords, and stores them. It is repeated after a kill, so it cannot rely on the stored ones. */
  change(context: PasswordContext): Promise<void>;
}
