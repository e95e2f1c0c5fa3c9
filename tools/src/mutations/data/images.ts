import type { DataInvariant } from '../mutation.js';

/** Invariants of a definition's file and of the images that are built from it. */
export const imageInvariants: readonly DataInvariant[] = [
  {
    id: 'guest-scripts',
    rules: [
      {
        rule: 'a pin without the script is refused',
        file: 'packages/operator/src/defined/guest-scripts.ts',
        find: 'pinned.guestScripts?.[path] !== undefined',
        put: 'true',
        test: ['packages/operator/src/defined/plan-warnings.test.ts', 'the pinned image lacks'],
      },
    ],
    callSites: [
      {
        rule: 'plan and apply check the pin',
        file: 'packages/operator/src/defined/provisioned-change.ts',
        find: 'requireGuestScripts(cluster);',
        put: '',
        test: ['packages/operator/src/defined/plan-warnings.test.ts', 'the pinned image lacks'],
      },
    ],
  },
  {
    id: 'host-kernel',
    rules: [
      {
        rule: 'a failed detection counts as a container',
        file: 'images/guest/cluster/tune-kernel',
        find: '|| :)" != none',
        put: '|| :)" = docker',
        test: ['images/guest/src/tune-kernel.test.ts', 'a container never changes'],
      },
    ],
    callSites: [
      {
        rule: 'a container applies no setting',
        file: 'images/guest/cluster/tune-kernel',
        find: 'exit 0',
        put: ':',
        test: ['images/guest/src/tune-kernel.test.ts', 'a container never changes'],
      },
    ],
  },
  {
    id: 'corruption-check',
    rules: [
      {
        rule: 'feature gates are joined',
        file: 'images/etcd/cluster/apply-settings',
        find: 'else ."feature-gates" = $gates',
        put: 'else .',
        test: ['images/etcd/src/settings.test.ts', 'feature gates are added'],
      },
    ],
    callSites: [
      {
        rule: 'gates that cannot be joined are refused',
        file: 'images/etcd/cluster/index.ts',
        find: '...gateProblems(request),',
        put: '',
        test: ['images/etcd/src/settings.test.ts', 'becomes its feature gate'],
      },
    ],
  },
  {
    id: 'parent-definition',
    rules: [
      {
        rule: "a file's owner is read",
        file: 'packages/operator/src/config/project-folder.ts',
        find: '.includes(owner(file))',
        put: '.includes(owner(start))',
        test: ['packages/operator/src/config/project-folder.test.ts', 'in a parent folder is ignored'],
      },
    ],
    callSites: [
      {
        rule: "another user's file is ignored",
        file: 'packages/operator/src/config/project-folder.ts',
        find: '? folder : start',
        put: '? folder : folder',
        test: ['packages/operator/src/config/project-folder.test.ts', 'in a parent folder is ignored'],
      },
    ],
  },
];
