import type { PolicyDocument } from '@moult/aws/internal';
import type { LocalCloud } from '@moult/local-cloud';
import type { CallRecord } from '@moult/local-cloud/internal';
import { expect, TestRunner } from 'vitest';
import { listDenials } from './denials.js';

const auditsByEndpoint = new Map<string, PermissionAudit>();

/**
 * Compares a local cloud's calls with the policies of their callers, because the cloud enforces none. Its disposal fails the test with all
 * denied calls of operators and nodes. The test's own calls use the root key, and are ignored.
 */
export class PermissionAudit implements Disposable {
  readonly #cloud: LocalCloud;
  readonly #policies = new Map<string, readonly PolicyDocument[]>();
  readonly #calls = new Set<CallRecord>();

  constructor(cloud: LocalCloud) {
    this.#cloud = cloud;
    auditsByEndpoint.set(cloud.endpoint, this);
  }

  /** The audit of the cloud whose root key these environment variables have, if there is one. */
  static find(variables: Readonly<Record<string, string>>): PermissionAudit | undefined {
    const audit = auditsByEndpoint.get(variables['AWS_ENDPOINT_URL'] ?? '');
    if (audit === undefined) return undefined;
    return audit.#cloud.credentials.accessKeyId === variables['AWS_ACCESS_KEY_ID'] ? audit : undefined;
  }

  /** Returns the environment variables of a new key that has only these policies. `label` names it in the list of denied calls. */
  issueKey(label: string, policies: readonly PolicyDocument[]): Record<string, string> {
    const principal = `${label} (command ${String(this.#policies.size + 1)})`;
    this.#policies.set(principal, policies);
    this.#collectCalls();
    const { accessKeyId, secretAccessKey } = this.#cloud.issueKey(principal);
    return { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
  }

  /** Limits all sessions of an assumed role to these policies. */
  attachToRole(role: string, policies: readonly PolicyDocument[]): void {
    this.#policies.set(role, policies);
    this.#collectCalls();
  }

  /** Describes the calls so far that IAM would have denied. */
  listDenials(): readonly string[] {
    this.#collectCalls();
    const { accountId, region } = this.#cloud;
    return listDenials(this.#calls, { accountId, region }, (principal) =>
      this.#policies.get(/:assumed-role\/([^/]+)\//.exec(principal)?.[1] ?? principal),
    );
  }

  /** Copies the call log, which drops its oldest entries in a long campaign. */
  #collectCalls(): void {
    for (const call of this.#cloud.calls()) this.#calls.add(call);
  }

  [Symbol.dispose](): void {
    auditsByEndpoint.delete(this.#cloud.endpoint);
    // Inside a test, an exception from a disposal would hide the test's own failure.
    const check = TestRunner.getCurrentTest() === undefined ? expect : expect.soft;
    check(this.listDenials(), 'calls that the generated IAM policies deny').toEqual([]);
  }
}
