// ESLint checks the architecture: layers, purity and declared dependencies. These rules need no type information.
// All general and type-aware rules run in Oxlint (.oxlintrc.json), which is several times faster.
import { readFileSync } from 'node:fs';
import nx from '@nx/eslint-plugin';
import tseslint from 'typescript-eslint';

/** Deprecated upstream: its way out stays short as long as one package alone knows it (infra/cluster-stack/README.md). */
const onlyInTheStack = ['cdktf', '@cdktf/*'];
const bannedFor = (sourceTag) => (sourceTag === 'layer:stack' ? [] : onlyInTheStack);

/** Who may depend on whom: dependencies point one way, from the edge to the core. Tests may reach further. */
const layers = Object.entries(JSON.parse(readFileSync(new URL('layers.json', import.meta.url), 'utf8')));
const inProduction = layers.map(([sourceTag, { uses }]) => ({
  sourceTag,
  onlyDependOnLibsWithTags: uses,
  bannedExternalImports: bannedFor(sourceTag),
}));
const inTests = layers.map(([sourceTag, { uses, tests }]) => ({
  sourceTag,
  onlyDependOnLibsWithTags: [...uses, ...tests],
  bannedExternalImports: bannedFor(sourceTag),
}));

const boundaries = (depConstraints, { buildable = true } = {}) => ({
  '@nx/enforce-module-boundaries': [
    'error',
    {
      enforceBuildableLibDependency: buildable,
      // Loaded late where a command may do without it, or is measured without it; others need it from the start.
      checkDynamicDependenciesExceptions: ['@moult/**'],
      allow: ['^.*/eslint\\.config\\.mjs$', '^.*/vitest\\.shared\\.m[jt]s$'],
      depConstraints,
    },
  ],
});

const noClock = {
  selector: 'NewExpression[callee.name="Date"][arguments.length=0]',
  message: 'Time is an argument.',
};

/** It would only keep keys on one line, and the compiler does not look for misspelt properties in it. */
const noSpreadLiteral = {
  selector:
    'ObjectExpression > SpreadElement > :matches(ObjectExpression, TSAsExpression[expression.type="ObjectExpression"])',
  message: 'Write the properties out: the compiler does not check those of a literal that is spread.',
};

/** The one place for it is the core, which every package but those that stand alone may use. */
const noOwnErrorMessage = {
  selector:
    'ConditionalExpression[test.operator="instanceof"][test.right.name="Error"][consequent.property.name="message"][alternate.callee.name="String"]',
  message: 'Use errorMessage() of @moult/rolling-upgrade.',
};

/** What is pure never reads a clock, draws a random number or touches the outside. */
const purity = {
  'no-restricted-imports': ['error', { patterns: [{ group: ['node:*'], message: 'No IO here.' }] }],
  'no-restricted-globals': ['error', 'process', 'performance'],
  'no-restricted-properties': [
    'error',
    { object: 'Date', property: 'now', message: 'Time is an argument.' },
    { object: 'Math', property: 'random', message: 'Randomness is an argument.' },
  ],
  'no-restricted-syntax': [
    'error',
    noClock,
    noSpreadLiteral,
    noOwnErrorMessage,
    { selector: ':function[async=true]', message: 'It is computed, not awaited; only what acts waits.' },
  ],
};

const workspace = [
  ...nx.configs['flat/base'],
  {
    ignores: [
      '.moult',
      '.nx',
      '**/dist',
      '**/out-tsc',
      '**/cdktf.out',
      '**/test-output',
      '**/vitest.*.timestamp*',
    ],
  },
  {
    files: ['**/*.ts', '**/*.mts'],
    languageOptions: { parser: tseslint.parser, parserOptions: { tsconfigRootDir: import.meta.dirname } },
    rules: { 'no-restricted-syntax': ['error', noSpreadLiteral, noOwnErrorMessage] },
  },
  { files: ['**/*.ts', '**/*.mts', '**/*.mjs'], rules: boundaries(inProduction) },
  {
    files: ['**/*.{test,bench,campaign}.ts', '**/testing/**/*.ts', '**/test-support/**/*.ts'],
    rules: boundaries(inTests),
  },
];

export default workspace;

/** Everything below `src` is pure but the tests, and what is named: patterns from the project's own folder. */
export const pureExcept = (...acting) => ({
  files: ['src/**/*.ts'],
  ignores: ['**/*.test.ts', '**/*.bench.ts', '**/*.campaign.ts', '**/test-support/**', ...acting],
  rules: purity,
});

/**
 * For the package of the core, whose own folder these patterns start from: ESLint reads them relative to the nearest
 * configuration file.
 */
export const core = [
  pureExcept(),
  {
    // The one place that acts, and what stands in for the world in tests: they wait, but take time and chance as
    // arguments like everybody else.
    files: ['src/{perform,simulator,testing,conformance}/*.ts'],
    ignores: ['**/*.test.ts', '**/perform/ports.ts', '**/perform/perform.ts', '**/perform/token.ts'],
    rules: { 'no-restricted-syntax': ['error', noClock, noSpreadLiteral, noOwnErrorMessage] },
  },
];

/**
 * An image makes no library that is built: its build target bakes it. It is tested on real machines, so all that stands
 * below `src` is of its tests, and may reach as far as they do.
 */
export const imageDefinitions = () => [
  ...workspace,
  { files: ['**/*.ts', '**/*.mts'], rules: boundaries(inProduction, { buildable: false }) },
  { files: ['src/**/*.ts'], rules: boundaries(inTests, { buildable: false }) },
];

/** A published package also declares everything it imports, in its own package.json. */
export async function publishedPackage() {
  return [
    ...workspace,
    {
      files: ['**/package.json'],
      languageOptions: { parser: await import('jsonc-eslint-parser') },
      rules: {
        '@nx/dependency-checks': [
          'error',
          {
            ignoredFiles: [
              '{projectRoot}/eslint.config.mjs',
              '{projectRoot}/vitest.*.mts',
              '{projectRoot}/src/**/*.{test,bench}.ts',
            ],
            // Named by published declarations alone: whoever installs the package needs them to compile.
            ignoredDependencies: ['@types/dockerode'],
          },
        ],
      },
    },
  ];
}
