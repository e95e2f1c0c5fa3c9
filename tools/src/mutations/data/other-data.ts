import type { DataInvariant, Mutation } from '../mutation.js';

const survey = 'packages/operator/src/adopted/survey';

function mutate(
  rule: string,
  file: string,
  [find = '', put = '']: readonly string[],
  test: string,
): Mutation {
  return { rule, file: `${survey}/${file}.ts`, find, put, test: [`${survey}/machines.test.ts`, test] };
}

const [server, file] = ['another stateful server', 'a file outside the data volume'];
const blocker = "kind: 'refused',\n";

/** The invariant that protects the data which an adopted machine has beside its member's. */
export const otherDataInvariants: readonly DataInvariant[] = [
  {
    id: 'other-data',
    rules: [
      mutate(
        'another server is refused',
        'other-servers',
        [`${blocker}      reason: 'state`, "kind: 'warning', reason: 'state"],
        server,
      ),
      mutate(
        'another file is refused',
        'other-data',
        [`${blocker}    reason: 'state`, "kind: 'warning', reason: 'state"],
        file,
      ),
      mutate('only a named loss is accepted', 'finding', ['|| !accepted.includes(loss)'], server),
    ],
    callSites: [
      mutate(
        'the survey judges other servers',
        'machines',
        ['...judgeOtherServers(server, servers, services),'],
        server,
      ),
      mutate(
        'the survey judges other files',
        'other-data',
        ['return refuseOtherFolders(otherOpen, data)', 'return []'],
        file,
      ),
    ],
  },
];
