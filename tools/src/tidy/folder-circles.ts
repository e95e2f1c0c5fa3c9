import { dirname, join } from 'node:path/posix';
import type { Rule, SourceFile, Violation } from './rule.js';

/** An import of a file of the same repository. */
interface Import extends Pick<Violation, 'path' | 'line'> {
  /** The file that is imported. */
  readonly target: string;
}

/** The import targets of each file or folder, by path. */
type Graph = ReadonlyMap<string, ReadonlySet<string>>;

/** Excluded files: tests may import from any folder, and nothing imports a program's main file. */
const apart = /\.(test|campaign|bench)\.ts$|\/(test-support|testing|conformance)\/|\/main\.ts$/;

const imported = /(?:\bfrom|\bimport|\bimport\()\s*'(\.[^']+)'/g;

/** Finds import cycles between folders. */
export const folderCircles: Rule = (files) => {
  const imports = files
    .filter(({ path }) => /^(packages|infra|images|e2e|tools)\/.*\.ts$/.test(path) && !apart.test(path))
    .flatMap(importsOf);
  return [...circlesOfNeighbours(imports), ...circlesFromBelow(imports)];
};

function importsOf({ path, text }: SourceFile): Import[] {
  return text.split('\n').flatMap((content, index) =>
    [...content.matchAll(imported)].map(([, target = '']) => ({
      path,
      line: index + 1,
      target: join(dirname(path), target).replace(/\.js$/, '.ts'),
    })),
  );
}

/** Finds cycles between sibling folders, including their subfolders. For each cycle, it reports the edge with the fewest imports. */
function circlesOfNeighbours(imports: readonly Import[]): Violation[] {
  const crossings = new Map<string, Import[]>();
  for (const one of imports) {
    const [from, to] = neighbours(one);
    if (from !== undefined && to !== undefined)
      crossings.set(`${from} ${to}`, [...(crossings.get(`${from} ${to}`) ?? []), one]);
  }
  const ways = [...crossings.keys()].map((way) => way.split(' '));
  const graph = graphOf(ways.map(([from = '', to = '']) => [from, to]));
  return ways.flatMap(([from = '', to = '']) => {
    const back = wayTo(graph, to, (folder) => folder === from);
    const circle = [from, ...back];
    const each = back.map((folder, at) => `${circle[at] ?? ''} ${folder}`);
    const [weakest] = each.sort(
      (a, b) => (crossings.get(a)?.length ?? 0) - (crossings.get(b)?.length ?? 0) || (a < b ? -1 : 1),
    );
    if (weakest !== `${from} ${to}`) return [];
    const message = `imports ${back.join(', which imports ')}`;
    return (crossings.get(weakest) ?? []).map(({ path, line }) => ({ path, line, message }));
  });
}

/** The two sibling folders at which an import's paths diverge. Empty if either file is directly in the common parent. */
function neighbours({ path, target }: Import): readonly string[] {
  const [from, to] = [path.split('/'), target.split('/')];
  const parting = from.findIndex((part, at) => part !== to[at]);
  if (parting >= from.length - 1 || parting >= to.length - 1) return [];
  return [from, to].map((parts) => parts.slice(0, parting + 1).join('/'));
}

/**
 * Finds import cycles between a folder and its subfolder: a file in the subfolder imports a file of the parent that imports the subfolder
 * in turn. A package's top-level files are exempt, because they assemble it.
 */
function circlesFromBelow(imports: readonly Import[]): Violation[] {
  const graph = graphOf(imports.map(({ path, target }) => [path, target]));
  return imports.flatMap(({ path, line, target }) => {
    const above = dirname(target);
    if (above.endsWith('/src') || above === dirname(path) || !path.startsWith(`${above}/`)) return [];
    const [below = ''] = path.slice(above.length + 1).split('/');
    const back = wayTo(graph, target, (file) => file.startsWith(`${above}/${below}/`));
    return back.length === 0 ? [] : [{ path, line, message: `imports ${back.join(', which imports ')}` }];
  });
}

function graphOf(ways: readonly (readonly [from: string, to: string])[]): Graph {
  const graph = new Map<string, Set<string>>();
  for (const [from, to] of ways) graph.set(from, (graph.get(from) ?? new Set()).add(to));
  return graph;
}

/** The shortest path in the import graph from `start` (included) to a file that satisfies `isEnd`; empty if there is none. */
function wayTo(graph: Graph, start: string, isEnd: (one: string) => boolean): readonly string[] {
  const ways = [[start]];
  const seen = new Set([start]);
  // Breadth-first search: the array grows during the iteration.
  for (const way of ways) {
    const last = way.at(-1) ?? start;
    if (isEnd(last)) return way;
    for (const next of graph.get(last) ?? []) {
      if (seen.has(next)) continue;
      seen.add(next);
      ways.push([...way, next]);
    }
  }
  return [];
}
