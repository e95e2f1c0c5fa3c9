import type { DataInvariant } from '../mutation.js';

const adopted = 'packages/operator/src/adopted';
const connection = `${adopted}/group-connection.ts`;
const execution = `${adopted}/execute-in-group.ts`;
const commandTest = `${adopted}/execute-in-group.test.ts`;
const client = 'packages/aws/src/adopted/scaling-group.ts';
const clientTest = 'packages/aws/src/adopted/scaling-group.test.ts';

/** The invariant that limits which Auto Scaling groups replace members, and when they are resumed. */
export const successorInvariants: readonly DataInvariant[] = [
  {
    id: 'safe-successors',
    rules: [
      {
        rule: 'no call decrements the capacity',
        file: client,
        find: 'ShouldDecrementDesiredCapacity: false',
        put: 'ShouldDecrementDesiredCapacity: true',
        test: [clientTest, 'keeps the capacity'],
      },
      {
        rule: 'a second member of the same name does not take over a node',
        file: `${adopted}/group/group-members.ts`,
        find: 'nodes.every(({ name }) => name !== found.name)',
        put: 'true',
        test: [`${adopted}/group/group-members.test.ts`, 'with the name of a member'],
      },
      {
        rule: 'new members need another adoption before their root volumes are replaced',
        file: `${adopted}/cluster/roster.ts`,
        find: '...added.map(({ name }) => ({ ...unsurveyed, node: name })),',
        put: '',
        test: [commandTest, 'records the successors'],
      },
      {
        rule: 'a group is resumed only if it would change nothing by itself',
        file: `${adopted}/suspended-groups.ts`,
        find: '  await refuseUnsettled(client, groups, account.region);\n',
        put: '',
        test: [commandTest, 'an instance refresh waits for it'],
      },
    ],
    callSites: [
      {
        rule: "a group's unsupported settings are blockers",
        file: client,
        find: 'listUnsupportedSettings(found, launch)',
        put: '[]',
        test: [clientTest, 'has a blocker'],
      },
      {
        rule: 'an instance refresh, or a denied query of it, is a blocker',
        file: connection,
        find: '...describeRefresh(group.name, refresh, this.#parts.account.region)',
        put: '',
        test: [commandTest, 'refused before any change'],
      },
      {
        rule: 'the blockers of the service and the machines are checked',
        file: `${adopted}/group-target.ts`,
        find: "intent === 'upgrade' && isHealthy",
        put: 'false',
        test: [commandTest, 'refused before any change'],
      },
      {
        rule: 'a successor is recorded before the journal names it',
        file: connection,
        find: '    await this.store();\n',
        put: '',
        test: [commandTest, 'an abort keeps the old members'],
      },
      {
        rule: 'a run that stops leaves no process running',
        file: execution,
        find: "end?.kind !== 'busy' && end?.kind !== 'overtaken'",
        put: 'false',
        test: [commandTest, 'a halt while Launch runs'],
      },
    ],
  },
];
