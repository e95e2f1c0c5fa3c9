import {
  deadlinesOf,
  defaultSettings,
  type DataStep,
  type RootStep,
  type Settings,
  spanText,
  type StepName,
} from '@moult/rolling-upgrade/internal';
import { markdownTable } from './markdown-table.js';

const meanings: Readonly<Record<Exclude<keyof Settings, 'deadlinesMs' | 'memberMs'>, string>> = {
  maxUnavailable: 'nodes that may be down at once',
  passes: 'consecutive health checks that a replaced node must pass',
  bakeMs: 'how long a replaced node must stay healthy',
  canaryBakeMs: 'the bake time of the first node',
  pollMs: 'interval between health checks',
  freshMs: 'maximum age of an observation',
  maxLag: 'maximum replication lag in log entries (PostgreSQL: 8 kB pages)',
  maxAttempts: 'attempts of one step before the run halts',
  launchAhead: '`next` boots each new instance one turn early; `none` does not',
  leaseMs: 'duration of the lease',
  callMs: 'longest call; a lease that expires sooner is renewed first',
};

/** Descriptions of the upgrade steps of the `swap` and `replace` strategies, in the order in which `swap` runs them. */
const steps: Readonly<Record<Exclude<StepName, DataStep | RootStep>, string>> = {
  'set-guard': 'stops Consul from removing absent servers',
  launch: 'launches the new instance',
  'test-replacement': "runs the image's self-test",
  'save-snapshot': "saves and checks the service's snapshot",
  'hand-over': 'transfers leadership',
  'take-down': 'stops the old service or instance',
  'detach-volume': 'detaches the data volume',
  'move-address': 'moves the service address',
  'snapshot-volume': 'starts an EBS snapshot of the data volume',
  'attach-volume': 'attaches the data volume to the new instance',
  'mount-volume': 'mounts the volume and checks its identity',
  'rebuild-member': 'replaces a member that has lost its data',
  'add-member': 'registers a new member without a vote',
  'promote-member': 'waits for its copy, and gives it a vote',
  'remove-member': 'removes a member from the cluster',
  'finish-resize': 'deletes data that has moved to new members',
  'before-run': "sends a description's `beforeRun`",
  'before-stop': 'waits for `safeToStop`, and sends `beforeStop`',
  'after-start': 'undoes `beforeStop`, and sends `afterStart`',
  'after-catch-up': 'sends `afterCatchUp`',
  'after-run': 'sends `afterRun`',
  'undo-calls': 'undoes the calls that are still in effect',
  'start-service': 'starts the service',
  prove: 'waits until the node has caught up and stays healthy',
  'retire-old': 'terminates the old instance',
  'run-script': 'runs the script of `restart --run`',
  reboot: 'reboots the instance, and waits for its boot',
  'finish-restart': 'checks that a script has restarted no other member',
  'enter-standby': 'puts the old instance of a group into standby',
  'identify-successor': 'waits until the member on the new instance answers',
  'withdraw-member': 'in an abort: removes the successor from the cluster',
  'terminate-successor': 'in an abort: terminates the successor',
  'remove-peer': 'in an abort: removes a peer that the successor has left behind',
  'exit-standby': 'in an abort: returns the old instance to service',
  'remove-unused': 'terminates unused instances after an abort',
  'restore-guard': "restores the service's settings",
};

/** The table of engine settings. */
export function settingsTable(): string {
  return markdownTable(
    ['setting', 'default', 'meaning'],
    Object.entries(meanings).map(([name, meaning]) => {
      const value = defaultSettings[name as keyof typeof meanings];
      return [`\`${name}\``, valueText(name, value), meaning];
    }),
  );
}

/** The table of step deadlines. */
export function deadlinesTable(): string {
  return markdownTable(
    ['step', 'what it does', 'deadline'],
    Object.entries(steps).map(([name, does]) => [
      `\`${name}\``,
      does,
      spanText(deadlinesOf(defaultSettings)[name as keyof typeof steps]),
    ]),
  );
}

function valueText(name: string, value: number | string): string {
  return typeof value === 'number' && name.endsWith('Ms')
    ? `\`${String(value)}\` (${spanText(value)})`
    : `\`${String(value)}\``;
}
