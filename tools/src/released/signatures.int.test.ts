import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { releasedCommits, root } from './baseline.js';
import { checkOut } from './checkout.js';
import { entryPoints } from './exports.js';
import { compareExports, formatDifference } from './signatures.js';
import type { Difference } from './type-differences.js';

/** The unions that may grow, as `docs/reference/compatibility.md` says, each followed by the declarations that repeat its members. */
const openUnions: readonly string[] = [
  ['Reason', 'reasonCodes', 'AdoptionSupport.explain.reason', 'CommandFailed.reasons', 'Finding.reason'],
  ['Effect', 'EffectOf', 'Faults.loseAnswers', 'World.effects'],
  ['Refusal'],
  ['StepName'],
  ['GateName'],
  ['Fact'],
  ['Capability'],
].flat();

/** Only a new name is growth. A lost name, a changed member or a new `undefined` still counts as a difference. */
function isGrowth({ place, kind, type = '' }: Difference): boolean {
  return openUnions.includes(place) && kind === 'wider' && /^(readonly \[)?"/.test(type);
}

/** The exported `ClusterSession` keeps these fields. The session that internal commands and callbacks receive does not, as the compatibility page says. */
function listSessionFields(...names: readonly string[]): readonly string[] {
  return names.map((name) => `ClusterSession.${name}: removed`);
}

/** The manual shows none of these names. */
const consulChanges = [
  'ConsulAcl.secretOf: required',
  'ConsulAuthority.provider: required',
  'consulAccess.issueToken: removed',
];

/** The manual does not show this loader, which only Consul has. */
const onlineLoaderChanges = [
  'buildResetScript: required',
  'load(): narrower void',
  'load(): wider null',
  'load(): wider string',
  'load(kept): required',
  'noteKept: required',
  'readKept: required',
].map((change) => `OnlineLoader.${change}`);

/** Changes that cannot be undone without breaking the programs of another released commit. Each entry needs its reason. */
const acceptedChanges: Readonly<Record<string, readonly string[]>> = {
  '8a8bce09': [
    ...listSessionFields('renewal'),
    ...consulChanges,
    // A result has these sources only if the caller's definition does.
    'BuildResult.sources.kind: wider "conda"',
    'BuildResult.sources.kind: wider "maven"',
    'BuildSettings.sourceKind: wider "conda"',
    'BuildSettings.sourceKind: wider "maven"',
    'SourceVariant: wider "conda"',
    'SourceVariant: wider "maven"',
    // A result has a number other than 3 or 5 only if the caller's input does.
    'ClusterSpec.nodes: wider number',
    'Config.nodes: wider number',
    // These values occur only for a service without a leader, which this commit did not support.
    'MemberAnswer.appliedIndex: wider undefined',
    'MemberAnswer.digest: wider undefined',
    'MemberAnswer.leader: wider undefined',
    'MemberAnswer.term: wider undefined',
    'NodeLine.role: wider "replica"',
    'NodeLine.role: wider "unhealthy replica"',
    'Place: wider "replica"',
    'PlannedMove.place: wider "replica"',
    'ServiceTraits.electionTimeoutMs: wider undefined',
    'ServiceTraits.leadership: wider "none"',
    // The role is a label for display.
    'NodeLine.role: wider "unhealthy voter"',
    // A service's `AccessRefused.next.command` may name any command, because `@moult/service` does not know the command line.
    'ReleaseCommandName: wider string',
    // The program writes `load` itself, so it gets the new kind of release only if it returns one.
    'ReleaseToLoad.load(): wider DesiredDeployment',
    // The effect `replace-root` may name an existing volume. Like a new effect, this concerns only a program's own adapter of that port.
    'RootSource: wider "volume"',
    // The service chooses this value, and those of this commit do not use it.
    'ServiceClient.addresses: wider "leader"',
    // The manual shows none of these names.
    'EtcdAuth.listUsers: required',
    'Statement.Sid: wider undefined',
    'SimService.converted: removed',
  ],
  eb48edb5: [
    ...listSessionFields('beforeApply', 'renewal'),
    ...consulChanges,
    ...onlineLoaderChanges,
    // A release's service may have that loader.
    'releaseProgram(release): narrower ClusterRelease',
    // No export takes an `AcceptedPlan`, and programs of 5c8f9523 may read `run`.
    'AcceptedPlan.run: required',
    // A description has these values only if its file uses syntax that this commit refused. The compatibility page shows the migration.
    'Call.as: wider "tabs"',
    'Description.electionTimeout: wider undefined',
    'Description.healthy: wider string',
    'Description.leader: wider undefined',
    'Description.marker.read: wider undefined',
    'Description.position: wider undefined',
    'Description.voters: wider undefined',
    'Program.run: wider undefined',
    // Programs of this commit supply a function, and those of 5c8f9523 a string. Both work.
    'RecoveryContext.finishRollback: wider string',
    // The manual shows none of these names.
    'Change.readBackupNeed: required',
    'EtcdAuth.listUsers: required',
    'Statement.Sid: wider undefined',
    'accessKeys: wider "stateBucketOwner"',
    'SeenAdopted.service: required',
    'SimService.converted: removed',
    'withSource(): wider string',
  ],
  '5c8f9523': [
    ...listSessionFields('afterApply', 'beforeApply', 'beforeRollout', 'hasShownPlan'),
    ...consulChanges,
    ...onlineLoaderChanges,
    ...listSessionFields('keepsVolumes', 'onResized', 'renewal', 'resize'),
    // Programs of this commit supply a string, and those of eb48edb5 a function. Both work.
    'RecoveryContext.finishRollback: wider (release: string) => string',
    // Programs get a `Cluster` from `openCluster` and call it. No export takes one.
    'Cluster.switchover: required',
    // A description's program lacks `run` only if its file uses `script`, which this commit refused.
    'Program.run: wider undefined',
    // The mode is only an argument of `renewCertificates`, so no program receives the new one.
    'RenewalMode: wider "mesh-ca"',
    'RenewalMode: wider "reset-logins"',
    // A definition has this value only if its author writes it.
    'ClusterOptions.backup.maxAge: wider false',
    // The manual shows none of these names.
    'Change.readBackupNeed: required',
    'Change.whyNoBackup: removed',
    'CommandHints.setting(key): wider "stateBucketOwner"',
    'EtcdAuth.listUsers: required',
    'Statement.Sid: wider undefined',
    'accessKeys: wider "stateBucketOwner"',
    'Replicas.listOwnedKeys: removed',
    'Replicas.syncPeriodMs: removed',
    'SeenAdopted.service: required',
    'SimService.converted: removed',
    'withSource(): wider string',
  ],
};

// The program in `b7c8857/program` checks the signatures of that commit instead.
const commits = releasedCommits.filter((commit) => commit !== 'b7c8857');

test.each(commits)('every value and type that %s exported is compatible today', async (commit) => {
  const { folder } = await checkOut(root, commit);
  const current = entryPoints(root);
  const pairs = [...entryPoints(folder)]
    .filter(([, file]) => file.endsWith('.ts'))
    .map(([specifier, released]) => ({ released, today: current.get(specifier) ?? specifier }));
  const changes = compareExports(pairs).filter((one) => !isGrowth(one));
  expect(changes.map(formatDifference).toSorted()).toEqual(acceptedChanges[commit]?.toSorted() ?? []);
});

/** Writes a workspace with the packages `app` and `base`, both of version 1.0.0, and returns the entry point of `app`. */
async function writeWorkspace(app: string, base = 'export {};'): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-signatures-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, source] of Object.entries({ app, base })) {
    const manifest = { name, version: '1.0.0', type: 'module', exports: { '@moult/source': './index.ts' } };
    const link = join(folder, 'node_modules', name);
    await mkdir(join(folder, name));
    await writeFile(join(folder, name, 'package.json'), JSON.stringify(manifest));
    await writeFile(join(folder, name, 'index.ts'), source);
    await mkdir(dirname(link), { recursive: true });
    await symlink(join(folder, name), link);
  }
  return join(folder, 'app/index.ts');
}

async function compareSources(released: string, today: string): Promise<readonly Difference[]> {
  return compareExports([{ released: await writeWorkspace(released), today: await writeWorkspace(today) }]);
}

test('a change in an imported package is reported, although its name and version are the same', async () => {
  const app = `import type { Plan } from 'base'; export declare function run(plan: Plan): void;`;
  const released = await writeWorkspace(app, 'export interface Plan { a: string }');
  const today = await writeWorkspace(app, 'export interface Plan { a: string; b: string }');
  expect(compareExports([{ released, today }]).map(formatDifference)).toEqual(['Plan.b: required']);
});

test('breaking changes of a value are reported, and compatible ones are not', async () => {
  const differences = await compareSources(
    `export class Kept { #a = 1; private b = 1; run(): void {} }
     export class LostMethod { run(): void {} }
     export declare function optionalParameter(a: Kept): void;
     export declare function widerParameter(a: string): void;
     export declare function narrowerParameter(a: string | null): void;
     export declare function requiredParameter(a: string): void;
     export declare function requiredField(a: { x: string }): void;
     export declare function renamedOption(a: { x?: string }): void;
     export declare function widerResult(): Promise<readonly string[]>;
     export declare function widerCallback(back: (a: string) => void): void;
     export declare function narrowerConstraint<T extends { x: string }>(a: T): T;`,
    `export class Kept { #c = 1; private d = 1; run(): void {} stop(): void {} }
     export class LostMethod {}
     export declare function optionalParameter(a: Kept, b?: string): void;
     export declare function widerParameter(...all: [a: string | null]): void;
     export declare function narrowerParameter(a: string): void;
     export declare function requiredParameter(a: string, b: string): void;
     export declare function requiredField(a: { x: string; y: string }): void;
     export declare function renamedOption(a: { y?: string }): void;
     export declare function widerResult(): Promise<readonly (string | null)[]>;
     export declare function widerCallback(back: (a: string | null) => void): void;
     export declare function narrowerConstraint<T extends { x: string; y: string }>(a: T): T;`,
  );
  expect(differences.map(formatDifference)).toEqual([
    'LostMethod.run: removed',
    'narrowerConstraint.T.y: required',
    'narrowerParameter(a): narrower null',
    'renamedOption.a.x: removed',
    'requiredField.a.y: required',
    'requiredParameter(b): required',
    'widerCallback(back)(a): wider null',
    'widerResult(): wider null',
  ]);
});

test('a type that no value uses is compared for programs that read it and for those that write it', async () => {
  const differences = await compareSources(
    `export interface Kept<T> { a: T; next?: Kept<T> }
     export interface Changed { a: string; b?: string; table: Record<string, number> }`,
    `export interface Kept<T> { a: T; next?: Kept<T>; b?: string }
     export interface Changed { a?: string; b: string; c: string; table: Record<string, number | null> }`,
  );
  expect(differences.map(formatDifference)).toEqual([
    'Changed.a: wider undefined',
    'Changed.b: narrower undefined',
    'Changed.b: required',
    'Changed.c: required',
    'Changed.table[]: wider null',
  ]);
});

test('the growth of an open union hides no other change of the union or of its users', async () => {
  const differences = await compareSources(
    `export type Fact = { kind: 'a'; at: number } | { kind: 'lost' };
     export type Closed = 'a' | 'b';
     export declare function read(): { fact: Fact; run: string };`,
    `export type Fact = { kind: 'a'; at: number | null } | { kind: 'new' } | null;
     export type Closed = 'a' | 'b' | 'new';
     export declare function read(): { fact: Fact };`,
  );
  expect(differences.filter(isGrowth).map(formatDifference)).toEqual(['Fact: wider "new"']);
  expect(differences.filter((one) => !isGrowth(one)).map(formatDifference)).toEqual([
    'Closed: wider "new"',
    'Fact.at: wider null',
    'Fact: narrower "lost"',
    'Fact: wider null',
    'read.run: removed',
  ]);
});
