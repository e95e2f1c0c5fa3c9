import { type ClusterDescription, type ClusterSpec, clusterSpecSchema } from '@moult/cluster-stack/internal';
import { recreateVolumes, type Scenario } from '@moult/rolling-upgrade/simulator';
import { vi } from 'vitest';
import * as plans from '../provisioned/stack/planned-changes.js';
import * as stacks from '../provisioned/stack/stack.js';
import type { PlannedChange } from '../provisioned/terraform/messages.js';
import { stateKey, terraformState } from './recorded-session.js';
import type { SimulatedAccount } from './simulated-account.js';

const names = { zoneId: 'Z1', domain: 'consul.example', cluster: 'consul.example', nodes: {} };

/** Stands in for Terraform itself, so that the lease, the checks and the steps around an apply are the real ones. */
export class SimulatedTerraform {
  /** The stack as it was last applied. */
  stack: ClusterDescription;
  /** Whether the stack has DNS records from its next apply on. */
  hasDns = false;
  /** Called when Terraform has planned. */
  onPlan: () => void = () => undefined;
  readonly #scenario: Scenario;
  readonly #account: SimulatedAccount;
  #userData = '#!/bin/sh\n';

  constructor(scenario: Scenario, account: SimulatedAccount, nodes: number) {
    [this.#scenario, this.#account] = [scenario, account];
    const first = account.describe('1');
    this.stack = { ...first, release: account.releases.get(1) ?? '', nodes: first.nodes.slice(0, nodes) };
    account.store.objects.set(stateKey, terraformState(this.stack));
    // The simulator's zones and IDs do not have the form of AWS's.
    vi.spyOn(clusterSpecSchema, 'safeParse').mockImplementation((data) => ({ success: true, data }) as never);
    vi.spyOn(plans, 'planStackChanges').mockImplementation((_, __, { spec }) =>
      Promise.resolve(this.#plan(spec)),
    );
    vi.spyOn(stacks, 'writeConfiguration').mockImplementation((_, spec) =>
      Promise.resolve(JSON.stringify(spec)),
    );
    vi.spyOn(stacks.Stack, 'open').mockImplementation((_, written) =>
      Promise.resolve(this.#open(JSON.parse(written) as ClusterSpec) as never),
    );
  }

  #open(spec: ClusterSpec): object {
    return {
      keepTainted: () => Promise.resolve(),
      plan: () => Promise.resolve({ changes: [...this.#plan(spec), ...this.#planVolumes()], outputs: [] }),
      explained: (plan: object) => Promise.resolve(plan),
      apply: () => Promise.resolve(spec).then((applied) => this.#apply(applied)),
      forget: () => Promise.resolve(),
      destroy: () => Promise.resolve(void this.#account.store.objects.delete(stateKey)),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    };
  }

  #plan({ release, imageId, userData }: ClusterSpec): readonly PlannedChange[] {
    // Terraform takes long enough for EC2's listings to catch up.
    const { time, profile } = this.#scenario.world;
    time.pass(2 * (profile.staleMs + profile.stopMs));
    this.onPlan();
    const isSame =
      release === this.stack.release && imageId === this.stack.imageId && userData === this.#userData;
    return isSame
      ? []
      : [{ address: 'aws_launch_template.nodes', type: 'aws_launch_template', action: 'update' }];
  }

  #planVolumes(): readonly PlannedChange[] {
    return this.stack.nodes
      .filter(({ volumeId }) => !this.#scenario.world.cloud.disks.has(volumeId))
      .map(({ name }) => ({ address: `aws_ebs_volume.${name}`, type: 'aws_ebs_volume', action: 'create' }));
  }

  #apply(spec: ClusterSpec): void {
    const { release, imageId, resize } = spec;
    const version = this.stack.launchTemplate.version + this.#plan(spec).length;
    const all = this.#account.describe('1');
    const nodes = all.nodes.slice(0, spec.nodes);
    const launchTemplate = { ...all.launchTemplate, version };
    this.stack = {
      ...all,
      release,
      imageId,
      launchTemplate,
      nodes,
      ...(resize && { resize }),
      ...(this.hasDns && { names }),
    };
    this.#userData = spec.userData;
    this.#account.releases.set(version, release);
    this.#account.store.objects.set(stateKey, terraformState(this.stack));
    if (this.#planVolumes().length === 0) return;
    recreateVolumes(
      this.#scenario,
      nodes.map(({ name }) => name),
    );
    // Terraform waits until EC2 lists a new volume.
    const { time, profile } = this.#scenario.world;
    time.pass(2 * profile.staleMs);
  }
}
