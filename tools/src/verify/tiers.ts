import { declaredGroups } from './declared.js';

/** The test tiers. `npm test -- --full` runs the first three. */
export type Tier = 'unit' | 'integration' | 'rehearsal' | 'machines' | 'soak';

/** Named subsets of a tier, as path prefixes. A file belongs to the first part that matches it. */
export type Parts = Readonly<Record<string, readonly string[]>>;

const rehearsal = 'e2e/src/rehearse.int.test.ts';

/** Integration tests that create neither a machine nor a network on the host. All other `*.int.test.ts` files are machine tests. */
export const withoutMachines: readonly string[] = [
  'tools/src/workspace/',
  'tools/src/generators/',
  'tools/src/bundle/',
  'tools/src/mutations/',
  'e2e/src/own-cluster/permission-audit.',
  'e2e/src/own-cluster/prune-images.',
  'e2e/src/own-cluster/workflow-steps.',
  'e2e/src/monitoring/alert-rules.',
  'e2e/src/own-cluster/load-balancer.',
  'e2e/src/publishers/',
  'tools/src/released/documented-names.',
  'packages/moult/',
  'packages/site/',
  'packages/report/',
  'packages/local-cloud/src/bad-input.',
  'packages/local-cloud/src/clients.',
  'packages/local-cloud/src/endpoint/',
  'packages/local-cloud/src/fault-control/',
  'packages/local-cloud/src/faults/',
  'packages/local-cloud/src/image-store/image-store.',
  'packages/local-cloud/src/latency.',
  'packages/local-cloud/src/machines/memory-tmpdir.',
  'packages/local-cloud/src/moto/process.',
  'packages/local-cloud/src/nothing-ignored.',
  'packages/local-cloud/src/running-clouds.',
  'packages/local-cloud/src/terraform.',
  'packages/local-cloud/src/two-regions.',
  'packages/local-cloud/src/cloud.',
  'packages/local-cloud/src/moto/find.',
  'packages/image-builder/src/steps/',
  'infra/setup/',
  'packages/aws/src/s3/',
  'packages/aws/src/ssm/',
  'packages/aws/src/calls/',
  'packages/aws/src/network/',
  'packages/aws/src/ssh/',
  'packages/operator/src/backup/second-region.',
  'packages/operator/src/commands/policy/',
  'packages/operator/src/rollout/checks/',
  // These tests mock modules, which unit tests cannot do because they share one module cache.
  'packages/operator/src/commands/apply/apply-hooks.',
  'packages/operator/src/state/deployment-record.',
  'packages/operator/src/commands/apply/guards.',
  'packages/operator/src/provisioned/rollout/preview-stack.',
  'packages/operator/src/provisioned/terraform/deadlines.',
  'packages/operator/src/provisioned/terraform/logged-process.',
  'packages/operator/src/provisioned/terraform/plan-file.',
  'packages/operator/src/provisioned/terraform/verified-providers.',
  'packages/operator/src/provisioned/terraform/volume-limits.',
  'packages/member-probe/',
  'packages/rehearsal/src/bootstrap/downloads.',
  'packages/rehearsal/src/bootstrap/prepare-host.',
  'packages/rehearsal/src/bootstrap/return-files.',
];

/** Parts of `npm run test:machines`. `.ci/run` runs `core`; GitHub runs each part in a job of its own. */
export const machineParts: Parts = {
  ...declaredGroups('machines'),
  releases: ['infra/', 'tools/', 'e2e/src/own-cluster/', 'e2e/src/released/'],
  e2e: ['e2e/'],
  images: ['images/'],
  packages: ['packages/'],
};

/** Parts of `npm run test:soak`. The part `mutations` has no files: it runs `tools/src/mutations`. */
export const soakParts: Parts = {
  mutations: [],
  packages: ['packages/'],
  images: ['images/'],
  ...declaredGroups('soak'),
  'defined-faults': [
    'e2e/src/own-cluster/apply-kills.',
    'e2e/src/own-cluster/distance.',
    'e2e/src/own-cluster/late-metadata.',
    'e2e/src/own-cluster/rehearsal.',
    'e2e/src/own-cluster/survivors.',
  ],
  versions: ['e2e/src/versions/'],
  hosts: ['e2e/src/hosts/'],
  vm: ['e2e/src/vm/'],
  recovery: [
    'e2e/src/own-cluster/client-agents.',
    'e2e/src/own-cluster/data-from.',
    'e2e/src/own-cluster/diagnosis.',
    'e2e/src/own-cluster/dropped-database.',
    'e2e/src/own-cluster/lost-members.',
    'e2e/src/own-cluster/point-in-time.',
    'e2e/src/own-cluster/repair.',
    'e2e/src/own-cluster/restore.',
    'e2e/src/own-cluster/restored-subscriber.',
    'e2e/src/own-cluster/second-region.',
    'e2e/src/own-cluster/secrets.',
    'e2e/src/own-cluster/stalled-volume.',
    'e2e/src/own-cluster/unarchived-wal.',
  ],
  maintenance: [
    'e2e/src/monitoring/',
    'e2e/src/own-cluster/closed-window.',
    'e2e/src/own-cluster/leave.',
    'e2e/src/own-cluster/logical-slots.',
    'e2e/src/own-cluster/output-plugins.',
    'e2e/src/own-cluster/resize.',
    'e2e/src/own-cluster/resize-faults.',
    'e2e/src/own-cluster/restart.',
    'e2e/src/own-cluster/rotation.',
    'e2e/src/released/',
  ],
  packaging: ['tools/', 'e2e/src/own-cluster/', 'e2e/src/bootstrap/'],
  drills: ['e2e/src/drills/'],
  scenarios: ['e2e/src/campaign/scenarios.'],
  services: ['e2e/'],
};

/** Parts of `npm run test:release`, each of which takes less than two hours. Their files also stay in their own tiers and parts. */
export const releaseParts: Parts = {
  rehearsals: [
    rehearsal,
    'e2e/src/campaign/defaults.',
    'e2e/src/described/defaults.',
    'e2e/src/drills/release.',
  ],
  'released-upgrades': [
    'tools/src/released/documented-names.',
    'e2e/src/released/defined.',
    'e2e/src/released/upgrade.',
    'e2e/src/adopted/released-upgrade.',
  ],
  'released-operations': ['e2e/src/released/'],
};

/** Whether a path starts with one of the prefixes. */
export function isUnder(file: string, prefixes: readonly string[]): boolean {
  return prefixes.some((prefix) => file.startsWith(prefix));
}

/** The tier of a file, by its path from the repository root. Undefined if no tier runs it. */
export function tierOf(file: string): Tier | undefined {
  if (!/^(e2e|tools|(images|infra(\/examples\/releases)?|packages)\/[^/]+)\/src\//.test(file))
    return undefined;
  if (file.endsWith('.campaign.ts')) return 'soak';
  if (file === rehearsal) return 'rehearsal';
  if (file.endsWith('.int.test.ts')) return isUnder(file, withoutMachines) ? 'integration' : 'machines';
  return file.endsWith('.test.ts') ? 'unit' : undefined;
}

/** The name of the first part that matches a file. */
export function partOf(file: string, parts: Parts): string | undefined {
  return Object.entries(parts).find(([, prefixes]) => isUnder(file, prefixes))?.[0];
}

/** The folder of the project that contains a test file. */
export function projectOf(file: string): string {
  return file.slice(0, file.indexOf('/src/'));
}
