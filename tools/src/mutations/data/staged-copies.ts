import type { DataInvariant, Mutation } from '../mutation.js';

function inScripts(rule: string, find: string, put: string, test: string): Mutation {
  const folder = 'packages/aws/src/backup';
  return {
    rule,
    file: `${folder}/staging-scripts.ts`,
    find,
    put,
    test: [`${folder}/load-snapshot.test.ts`, test],
  };
}

function inRestore(rule: string, file: string, find: string, test: string): Mutation {
  const folder = 'packages/operator/src/backup';
  return {
    rule,
    file: `${folder}/${file}`,
    find,
    put: 'void (',
    test: [`${folder}/restore-data.test.ts`, test],
  };
}

/** Invariants of the copy that a restore makes beside the live data. */
export const stagedCopyInvariants: readonly DataInvariant[] = [
  {
    id: 'staged-copy',
    rules: [
      inScripts('a copy needs room', 'before: 20', 'before: 0', 'too little room'),
      inScripts('a copy yields to the live data', 'during: 10', 'during: 0', 'the live data grows'),
      inScripts('a copy is flushed first', 'sync -f', 'true', 'an unflushed copy'),
      inScripts('a copy belongs to one restore', 'quoted(restore)', "'copy'", 'another restore'),
    ],
    callSites: [
      inRestore(
        'a failure removes the copies',
        'restore-data.ts',
        'await discardCopies(',
        'a failed preparation',
      ),
      inRestore(
        'abandoning removes the copies',
        'staged-copies.ts',
        'await discardCopies(',
        'an abandoned restore',
      ),
    ],
  },
];
