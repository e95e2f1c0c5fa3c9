import { breakNode } from '@moult/rolling-upgrade/simulator';
import type { SimulatedOperator } from '../simulated-operator.js';
import { terminateInstances } from '../unfinished-operations.js';

/** The nth time that a command passes a step. */
export interface Point {
  readonly step: string;
  readonly nth: number;
}

/** An operation of the net. */
export interface NetOperation {
  /** The cluster's size before the operation, and its largest. Default: three nodes. */
  readonly sizes?: readonly [first: number, most: number];
  /** Brings a healthy cluster of version 1 into the state before the operation, and returns the operation's command line. */
  readonly prepare: (operator: SimulatedOperator) => Promise<string> | string;
  readonly points: readonly Point[];
  /** Set if the operation is no run of the engine, so that it cannot halt at a refused call. */
  readonly hasOwnSteps?: true;
}

const moving = ['detach-volume', 'move-address', 'attach-volume', 'mount-volume', 'start-service', 'prove'];
const replacing = [
  'launch',
  'test-replacement',
  'save-snapshot',
  'hand-over',
  'take-down',
  'snapshot-volume',
  ...moving,
  'retire-old',
];

function at(nth: number, steps: readonly string[]): readonly Point[] {
  return steps.map((step) => ({ step, nth }));
}

/** At the second node, one node is finished and one is waiting. The first is the canary, and the last was the leader. */
const rolling = [
  ...at(1, ['set-guard', 'take-down', 'start-service']),
  ...at(2, replacing),
  ...at(3, ['hand-over', 'start-service', 'retire-old']),
];

/** The points of an adopted cluster's upgrade and rollback. */
export const adoptedPoints: readonly Point[] = [
  ...at(1, ['set-guard', 'take-down', 'replace-root']),
  ...at(2, ['save-snapshot', 'hand-over', 'take-down', 'snapshot-volume', 'replace-root', 'prove']),
  ...at(3, ['hand-over', 'replace-root']),
];

const restarting = [
  ...at(1, ['set-guard', 'take-down']),
  ...at(2, ['hand-over', 'take-down', 'start-service', 'prove']),
  ...at(3, ['hand-over', 'take-down']),
];

const once = at(1, ['set-guard', ...replacing]);

function edit(changes: Parameters<SimulatedOperator['edit']>[0]): NetOperation['prepare'] {
  return (operator) => {
    operator.edit(changes);
    return 'apply';
  };
}

function after(earlier: readonly string[], line: string): NetOperation['prepare'] {
  return async (operator) => {
    operator.edit({ version: '2' });
    for (const one of earlier) {
      const { exitCode, said } = await operator.run(one);
      if (exitCode !== 0) throw new Error(said.slice(-600));
    }
    return line;
  };
}

/** Every operation that changes a cluster, with the steps at which the net disturbs it. */
export const netOperations: Readonly<Record<string, NetOperation>> = {
  upgrade: { prepare: edit({ version: '2' }), points: rolling },
  rollback: { prepare: after(['apply'], 'rollback'), points: rolling },
  rotation: { prepare: () => 'renew-certificates', points: rolling },
  restart: { prepare: () => 'restart', points: restarting },
  reboot: { prepare: () => 'restart --reboot', points: [...restarting, ...at(2, ['reboot'])] },
  repair: {
    prepare: ({ scenario }) => {
      breakNode(scenario, 'kv-2', 'terminated');
      return 'replace kv-2';
    },
    points: once,
  },
  rebuild: { prepare: () => 'replace kv-2 --rebuild', points: [...once, ...at(1, ['rebuild-member'])] },
  creation: {
    prepare: (operator) => {
      terminateInstances(operator);
      return 'apply';
    },
    points: [...at(2, ['launch', 'test-replacement', ...moving]), ...at(1, ['retire-old'])],
  },
  growth: {
    sizes: [3, 5],
    prepare: edit({ nodes: 5 }),
    points: [1, 2].flatMap((nth) =>
      at(nth, ['launch', 'attach-volume', 'add-member', 'start-service', 'promote-member', 'prove']),
    ),
  },
  shrinking: {
    sizes: [5, 5],
    prepare: edit({ nodes: 3 }),
    points: [1, 2].flatMap((nth) => at(nth, ['hand-over', 'remove-member', 'retire-old'])),
  },
  settings: {
    prepare: edit({ clusterSettings: { limit: 2 } }),
    points: at(1, ['store', 'restart kv-1', 'restart kv-2', 'restart kv-3']),
    hasOwnSteps: true,
  },
  passwords: {
    prepare: () => 'renew-certificates --passwords',
    points: at(1, ['passwords']),
    hasOwnSteps: true,
  },
  finalization: {
    prepare: after(['apply', 'backup'], 'finalize'),
    points: at(1, ['finalize']),
    hasOwnSteps: true,
  },
  restore: { prepare: after(['backup'], 'restore'), points: at(1, ['load']), hasOwnSteps: true },
};
