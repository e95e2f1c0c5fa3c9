import { createHash } from 'node:crypto';
import { isCore, minutesOf, pagesOf } from './suite-table.js';
import type { Suite } from './suites.js';

/**
 * Minutes of suites that begin because of what a change touches, beside the core. Two at a time take half of it: with all else a run stays an
 * hour on two processors. The suites of every project fit in, but for those of e2e.
 */
export const minutesForChange = 42;

/** Minutes of suites on which a change has no bearing: each gets its turn after some commits. */
export const minutesForRest = 8;

/** What the checkout tells of itself. */
export interface Change {
  /** Hash of the tree that is tested, hexadecimal: the same in every clone, on every day. */
  readonly tree: string;
  /** What it is compared with, as git names it. */
  readonly base: string;
  /** Files that differ from the base, pages aside, as paths from the root. */
  readonly files: readonly string[];
  /** Markdown files that differ: they bear only on the suites that read them. */
  readonly pages: readonly string[];
  /** Projects that differ from the base, and those that depend on them, by their names in Nx. */
  readonly projects: readonly string[];
}

/** Nothing to compare with: why, as the end of a sentence. */
export interface NoChange {
  readonly because: string;
}

/** Which suites run and which do not, by their paths, and both in words. */
export interface Selection {
  readonly chosen: readonly string[];
  readonly leftOut: readonly string[];
  readonly says: string;
}

/** Chooses all suites. Pure. */
export function selectAll(suites: readonly Suite[]): Selection {
  const says = `All ${String(suites.length)} integration suites run.`;
  return { chosen: suites.map(({ file }) => file), leftOut: [], says };
}

/**
 * Chooses the suites of a run: the core, those of the projects that a change touches, the ones that it edits first, those of the projects that depend on them as long as there
 * is time, and some of the others. The same commit always gets the same ones: no clock and no chance has a part in it. Pure.
 */
export function selectSuites(suites: readonly Suite[], change: Change | NoChange): Selection {
  const core = suites.filter(({ file }) => isCore(file));
  if ('because' in change)
    return selection(suites, `Of the integration suites the core runs: ${change.because}.`, [
      { what: 'the core', of: core, chosen: core },
    ]);
  const others = inTurn(suites, change.tree).filter(({ file }) => !isCore(file));
  const isTouched = ({ folder }: Suite): boolean =>
    change.files.some((file) => file.startsWith(`${folder}/`));
  const isEdited = ({ file }: Suite): boolean =>
    change.files.includes(file) || pagesOf(file).some((page) => change.pages.includes(page));
  const touched = [...others.filter(isEdited), ...others.filter((one) => isTouched(one) && !isEdited(one))];
  const dependent = others.filter((one) => !isTouched(one) && change.projects.includes(one.project));
  const rest = others.filter((one) => !touched.includes(one) && !dependent.includes(one));
  const near = asLongAs(minutesForChange, [...touched, ...dependent]);
  const far = asLongAs(minutesForRest, rest);
  return selection(suites, `Integration suites for what differs from ${change.base}:`, [
    { what: 'the core', of: core, chosen: core },
    { what: 'of the projects that it touches', of: touched, chosen: near },
    { what: 'of the projects that depend on them', of: dependent, chosen: near },
    { what: 'of all others', of: rest, chosen: far },
  ]);
}

/** In an order that the tree's hash alone decides, and that differs from tree to tree. */
function inTurn(suites: readonly Suite[], tree: string): readonly Suite[] {
  const keyOf = ({ file }: Suite): string => createHash('sha256').update(`${tree} ${file}`).digest('hex');
  const keyed = suites.map((suite) => ({ suite, key: keyOf(suite) }));
  return keyed.toSorted((one, other) => (one.key < other.key ? -1 : 1)).map(({ suite }) => suite);
}

/** Takes suites in their order until the time is used up. The last one may need more, or long ones would never get their turn. */
function asLongAs(minutes: number, suites: readonly Suite[]): readonly Suite[] {
  let left = minutes;
  return suites.filter(({ file }) => {
    if (left <= 0) return false;
    left -= minutesOf(file);
    return true;
  });
}

/** Suites of one kind, and the chosen ones of all kinds or of this one. */
interface Group {
  readonly what: string;
  readonly of: readonly Suite[];
  readonly chosen: readonly Suite[];
}

function selection(suites: readonly Suite[], title: string, groups: readonly Group[]): Selection {
  const chosen = suites.filter((one) => groups.some((group) => group.chosen.includes(one)));
  const leftOut = suites.filter((one) => !chosen.includes(one));
  const counts = groups.map(({ what, of }) => {
    const running = of.filter((one) => chosen.includes(one));
    return `  ${String(running.length).padStart(3)} of ${String(of.length).padStart(3)} ${what}`;
  });
  const says = [title, ...counts, 'Left out (npm test -- --whole runs them too):', ...named(leftOut)];
  return {
    chosen: chosen.map(({ file }) => file),
    leftOut: leftOut.map(({ file }) => file),
    says: says.join('\n'),
  };
}

/** A line for each project, with the names of its suites. */
function named(suites: readonly Suite[]): readonly string[] {
  const nameOf = ({ file, folder }: Suite): string =>
    file.slice(`${folder}/src/`.length, -'.int.test.ts'.length);
  return [...new Set(suites.map(({ project }) => project))].map((project) => {
    const names = suites.filter((one) => one.project === project).map(nameOf);
    return `  ${project}: ${names.join(', ')}`;
  });
}
