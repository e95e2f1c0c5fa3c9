import type { DataInvariant } from '../mutation.js';

const guest = 'images/guest/described/files';
const scriptTest = 'images/guest/src/described-scripts.test.ts';
const source = 'packages/described-service/src';
const creationTest = `${source}/create/capabilities.test.ts`;
const operator = 'packages/operator/src';

/** The invariants of clusters that Moult creates from a description. */
export const describedCreationInvariants: readonly DataInvariant[] = [
  {
    id: 'described-first-start',
    rules: [
      {
        rule: 'a member that has had data is not bootstrapped',
        file: `${guest}/prepare-node`,
        find: '! is_marked founded && ',
        put: '',
        test: [scriptTest, 'despite the tag'],
      },
      {
        rule: 'only the tagged volume is bootstrapped',
        file: `${guest}/prepare-node`,
        find: '[ "$initialise" = "$volume" ]',
        put: 'true',
        test: [scriptTest, 'if the tag names another volume'],
      },
      {
        rule: 'a member without data is refused',
        file: `${guest}/prepare-node`,
        find: 'elif has_data; then',
        put: 'elif true; then',
        test: [scriptTest, 'in an existing cluster'],
      },
      {
        rule: 'a volume is marked once it has data',
        file: `${guest}/finish-first-start`,
        find: '  mark founded\n',
        put: '',
        test: [scriptTest, 'only the first node initializes'],
      },
      {
        rule: "root does not look into the service's folder",
        file: `${guest}/service.sh`,
        find: '/usr/lib/moult/run-as "$service" sh -c',
        put: 'sh -c',
        test: [scriptTest, 'root does not follow a link'],
      },
      {
        rule: 'an image without rejoin discards no data',
        file: `${guest}/run-script`,
        find: 'rejoin.*/no)',
        put: 'never)',
        test: [scriptTest, 'unless its image cannot rejoin'],
      },
      {
        rule: 'a lost secret is not generated again',
        file: `${source}/create/secrets.ts`,
        find: 'if (lost.length === 0) return;',
        put: 'if (lost.length >= 0) return;',
        test: [creationTest, 'is not generated again'],
      },
    ],
    callSites: [
      {
        rule: 'a plan refuses to close a peer port',
        file: `${operator}/commands/apply/change-notes.ts`,
        find: '    ...findRefusedRecipeEdits(from, to, images?.shippedRecipe),\n',
        put: '',
        test: [`${operator}/definition/recipe-rules.test.ts`, 'would separate the members'],
      },
      {
        rule: 'a plan compares a copy of a description with the shipped recipe',
        file: `${operator}/commands/apply/provisioned-change.ts`,
        find: 'kept, cluster.images)',
        put: 'kept)',
        test: [`${operator}/definition/recipe-rules.test.ts`, 'a plan compares an edited copy'],
      },
      {
        rule: 'a rehearsal compares a copy of a description with the shipped recipe',
        file: 'packages/rehearsal/src/own/review-change.ts',
        find: 'null, images)',
        put: 'null)',
        test: ['packages/rehearsal/src/own/review-change.test.ts', 'compared with the shipped recipe'],
      },
      {
        rule: 'a rebuild needs an image that can rejoin',
        file: `${operator}/locate/defined-release.ts`,
        find: 'restrictToRecipe(service, definition)',
        put: 'service',
        test: [`${operator}/definition/recipe-rules.test.ts`, 'only if its image can rejoin'],
      },
      {
        rule: 'an unfinished first start is unhealthy',
        file: `${source}/members/state.ts`,
        find: 'unfinished ?? [], ',
        put: '',
        test: [creationTest, 'only if its first start is complete'],
      },
      {
        rule: "restored members get the backup's secrets",
        file: `${operator}/backup/restore-stages.ts`,
        find: '    await this.#restoreSecrets();\n',
        put: '',
        test: [`${operator}/backup/backup.test.ts`, "stores the backup's secrets"],
      },
    ],
  },
];
