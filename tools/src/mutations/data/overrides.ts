import type { DataInvariant } from '../mutation.js';

const operator = 'packages/operator/src';
const described = 'packages/described-service/src/members';
const rehearsal = 'packages/rehearsal/src';
const report = `${operator}/rollout/overrides.ts`;
const reportTests = `${operator}/rollout/overrides.test.ts`;
const commandTests = `${operator}/commands/status/overrides.test.ts`;
const finalizeTests = `${rehearsal}/scenario/finalize.test.ts`;

/** Invariants of the report of overrides, of Basic logins, and of a rehearsed finalization. */
export const overrideInvariants: readonly DataInvariant[] = [
  {
    id: 'reported-overrides',
    rules: [
      {
        rule: 'overrides that cannot be read are unknown',
        file: report,
        find: 'return { source, nodes: [node], because: redactLog(errorMessage(error)) };',
        put: 'return { source, nodes: [node], overrides: [] };',
        test: [reportTests, 'a member that fails or does not respond is unknown'],
      },
      {
        rule: "an override's value is hidden by its name",
        file: report,
        find: '!secretName.test(setting) &&',
        put: '',
        test: [reportTests, 'neither value of'],
      },
      {
        rule: "an override's value is hidden by its form",
        file: report,
        find: 'plainValue.test(one)',
        put: 'true',
        test: [reportTests, 'neither value of'],
      },
    ],
    callSites: [
      {
        rule: 'every override passes the filter of secrets',
        file: report,
        find: '...hideSecrets(one)',
        put: '...one',
        test: [reportTests, 'neither value of'],
      },
      {
        rule: 'status prints the overrides',
        file: `${operator}/commands/status/run.ts`,
        find: '...listOverrideWarnings(overrides)',
        put: '',
        test: [commandTests, 'status and plan warn of an override'],
      },
      {
        rule: 'plan reads the overrides',
        file: `${operator}/rollout/plan.ts`,
        find: '...(await sayOverrides(runner, target, planned))',
        put: '',
        test: [commandTests, 'status and plan warn of an override'],
      },
    ],
  },
  {
    id: 'hidden-basic-login',
    rules: [
      {
        rule: 'an encoded Basic login is hidden',
        file: `${described}/member.ts`,
        find: "this.#encodeBasicLogin() ?? '', ",
        put: '',
        test: [`${described}/basic-login.test.ts`, 'a generated secret is sent as a Basic login'],
      },
    ],
    callSites: [
      {
        rule: "a refusal's text is redacted",
        file: `${described}/member.ts`,
        find: 'this.redact(await textOf(answer, asked))',
        put: 'await textOf(answer, asked)',
        test: [`${described}/basic-login.test.ts`, 'a generated secret is sent as a Basic login'],
      },
    ],
  },
  {
    id: 'rehearsed-finalization',
    rules: [
      {
        rule: 'a failed finalization fails the rehearsal',
        file: `${rehearsal}/scenario/finalize.ts`,
        find: "end.code !== 0 || finalized?.outcome === 'failed'",
        put: 'false',
        test: [finalizeTests, 'a finalization that fails'],
      },
      {
        rule: 'the clients and the samples cover a finalization',
        file: `${rehearsal}/checks/checks.ts`,
        find: '[{ at: finalized.to }]',
        put: '[]',
        test: [`${rehearsal}/report/finalization-controls.test.ts`, 'there is no verdict'],
      },
    ],
    callSites: [
      {
        rule: 'every scenario is followed by its finalization',
        file: `${rehearsal}/scenario/scenario.ts`,
        find: 'await finalizeUpgrade(scenario, stage, played)',
        put: 'played',
        test: [finalizeTests, 'a completed upgrade is finalized'],
      },
    ],
  },
];
