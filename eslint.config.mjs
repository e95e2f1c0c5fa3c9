// ESLint checks the architecture: layers, purity and declared dependencies. These rules need no type information.
// All general and type-aware rules run in Oxlint (.oxlintrc.json), which is several times faster.
import { readFileSync } from 'node:fs';
import nx from '@nx/eslint-plugin';
import tseslint from 'typescript-eslint';

/** CDK for Terraform is deprecated upstream. Confining it to one package keeps it easy to replace (infra/cluster-stack/README.md). */
const onlyInTheStack = ['cdktf', '@cdktf/*'];
const bannedFor = (sourceTag) => (sourceTag === 'layer:stack' ? [] : onlyInTheStack);

/** The allowed dependencies between layers, which point from the edge to the core. Tests may use more layers. */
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
      // A package may be imported lazily in one place, for a faster start, and statically in another.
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

/** Spreading an object literal only steers the formatter, and hides misspelt properties from the compiler. */
const noSpreadLiteral = {
  selector:
    'ObjectExpression > SpreadElement > :matches(ObjectExpression, TSAsExpression[expression.type="ObjectExpression"])',
  message: 'Write the properties out: the compiler does not check those of a literal that is spread.',
};

/** The core has `errorMessage()`, which every package except the standalone ones may use. */
const noOwnErrorMessage = {
  selector:
    'ConditionalExpression[test.operator="instanceof"][test.right.name="Error"][consequent.property.name="message"][alternate.callee.name="String"]',
  message: 'Use errorMessage() of @moult/rolling-upgrade.',
};

/** Pure code has no clock, no randomness and no I/O. */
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
    languageOptions: {
      parser: tseslint.parser,
      // No rule here reads JSDoc or the standard library's globals, which the parser would otherwise prepare for each file.
      parserOptions: { tsconfigRootDir: import.meta.dirname, jsDocParsingMode: 'none', lib: [] },
    },
    rules: { 'no-restricted-syntax': ['error', noSpreadLiteral, noOwnErrorMessage] },
  },
  { files: ['**/*.ts', '**/*.mts', '**/*.mjs'], rules: boundaries(inProduction) },
  {
    files: ['**/*.{test,bench,campaign}.ts', '**/testing/**/*.ts', '**/test-support/**/*.ts'],
    rules: boundaries(inTests),
  },
];

export default workspace;

/** Applies the purity rules to `src`, except for tests and the given patterns, which are relative to the project's folder. */
export const pureExcept = (...acting) => ({
  files: ['src/**/*.ts'],
  ignores: ['**/*.test.ts', '**/*.bench.ts', '**/*.campaign.ts', '**/test-support/**', ...acting],
  rules: purity,
});

/** The rules for the core package. ESLint resolves these patterns relative to the nearest configuration file, which is in that package. */
export const core = [
  pureExcept(),
  {
    // The executor and the test doubles may be async, but must still take time and randomness as arguments.
    files: ['src/{perform,simulator,testing,conformance}/*.ts'],
    ignores: ['**/*.test.ts', '**/perform/ports.ts', '**/perform/perform.ts', '**/perform/token.ts'],
    rules: { 'no-restricted-syntax': ['error', noClock, noSpreadLiteral, noOwnErrorMessage] },
  },
];

/**
 * The rules for image projects. They build an image instead of a library, and everything in their `src` is test code, with the wider
 * dependencies of tests.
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
            // Only published type declarations refer to it, but users need it to compile.
            ignoredDependencies: ['@types/dockerode'],
          },
        ],
      },
    },
  ];
}
