import type { Check } from '@moult/rolling-upgrade';
import type { CheckEvent, NodeSpec, RunningCheck, Settings } from '@moult/rolling-upgrade/internal';

/** The part of a check's event that Moult's own checks read. A change of cluster settings has it too, although it is no run. */
export interface GateEvent extends Omit<CheckEvent, 'plan' | 'progress'> {
  readonly plan: {
    readonly hash: string;
    readonly intent: string;
    readonly service: { readonly name: string };
    readonly serviceVersion: string;
    readonly image: { readonly id: string };
    readonly nodes: readonly Pick<NodeSpec, 'address' | 'name' | 'zone'>[];
    readonly moves: readonly { readonly node: string; readonly canary?: boolean }[];
    readonly settings: Pick<Settings, 'bakeMs' | 'canaryBakeMs'>;
  };
  readonly progress: {
    readonly acceptedAt: number;
    readonly attachedAt: number;
    readonly subjects: Readonly<Record<string, GateSubject>>;
  };
}

interface GateSubject {
  readonly stage: string;
  readonly steps: Readonly<
    Partial<Record<'hand-over' | 'prove', { readonly kind: string; readonly at: number }>>
  >;
}

/** A maintenance window, an alarm, a hook or an approval. Every planned disruption passes the same ones. */
export interface Gate extends Omit<Check, 'start'> {
  readonly start: (event: GateEvent) => RunningCheck;
}
