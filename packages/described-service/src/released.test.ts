// @module-tag programs
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { descriptionAt, shippedDescriptions, succeeds } from './files.js';
import { loadDescription, parseDescription } from './format/load.js';
import { rulesOf } from './rules.js';

const git = (...words: readonly string[]): Buffer => execFileSync('git', words, { cwd: import.meta.dirname });

/** Every description of the released commits that had any. */
const released = ['eb48edb5', '5c8f9523'].flatMap((commit) =>
  String(git('ls-tree', '--full-name', '--name-only', commit, '../descriptions/'))
    .split('\n')
    .flatMap((path) => descriptionAt(path) ?? [])
    .map((file) => ({ commit, ...file })),
);

test('the released commits shipped nine descriptions', () => {
  expect(released).toHaveLength(9);
});

test.each(released)(
  'a run that $commit began for $name finds what its plan names',
  async ({ commit, name, path }) => {
    const old = parseDescription({ name, path }, git('show', `${commit}:${path}`));
    const today = await loadDescription(
      shippedDescriptions().find((one) => one.name === name) ?? { name, path: '' },
    );
    // The listed digests are those that the released code computed, so this also shows that an unchanged file keeps its digest.
    expect(succeeds(today, old.digest)).toBe(true);

    const [planned, current] = [rulesOf(old).traits, rulesOf(today).traits];
    const calls = (planned.calls ?? []).map(
      (call) => expect.objectContaining({ ...call, timeoutMs: expect.any(Number) as unknown }) as unknown,
    );
    expect(current.calls ?? []).toEqual(expect.arrayContaining(calls));
    expect(planned.unproved).toEqual(expect.arrayContaining([...(current.unproved ?? [])]));
    expect(current.leadership).toBe(planned.leadership);
    // A plan that checks stops waits for ever if the description has no checks.
    expect([undefined, current.checksStop]).toContain(planned.checksStop);
  },
);

test.each(['kafka', 'zookeeper'])(
  'a copy of the description of %s from before create.usesNodeRole loads unchanged, and so replaces no node',
  (name) => {
    const read = (path: string) => git('show', `653ffbfd:packages/described-service/descriptions/${path}`);
    const old = parseDescription({ name, path: '' }, read(`${name}.moult.yaml`), read);
    expect(old.description.create).not.toHaveProperty('usesNodeRole');
    const today = shippedDescriptions().find((one) => one.name === name) ?? { name, path: '' };
    expect(succeeds(today, old.digest)).toBe(true);
  },
);
