import { realpathSync } from 'node:fs';
import ts from 'typescript';
import { findDifferences, type Difference, type Step } from './type-differences.js';

/** The source file of one module, as it was released and as it is today. */
interface ModulePair {
  readonly released: string;
  readonly today: string;
}

const options: ts.CompilerOptions = {
  strict: true,
  exactOptionalPropertyTypes: true,
  module: ts.ModuleKind.NodeNext,
  target: ts.ScriptTarget.ES2022,
  lib: ['lib.es2023.d.ts', 'lib.esnext.disposable.d.ts'],
  types: ['node'],
  customConditions: ['@moult/source'],
  noEmit: true,
};

/**
 * The changes of exported values and types that can stop a released program from compiling, each once and sorted by place. A program
 * receives the values, and may both receive and supply the types. Throws if a module cannot be read. A file is read only once per process.
 */
export function compareExports(pairs: readonly ModulePair[]): readonly Difference[] {
  const files = pairs.flatMap(({ released, today }) => [released, today]);
  const program = ts.createProgram(files, options, createHost());
  const checker = program.getTypeChecker();
  const steps = pairs.flatMap(({ released, today }) => {
    const current = readExported(program, today);
    return [...readExported(program, released)].flatMap(([name, before]) =>
      listComparisons(name, before, current.get(name)),
    );
  });
  const unique = new Map(findDifferences(checker, steps).map((one) => [formatDifference(one), one]));
  return [...unique].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, difference]) => difference);
}

/** A difference as one line, such as `Plan.hash: wider undefined`. */
export function formatDifference({ place, kind, type }: Difference): string {
  return type === undefined ? `${place}: ${kind}` : `${place}: ${kind} ${type}`;
}

/** The type of an exported value, and the type that the same name declares. A class has both, unless it is exported as a type only. */
interface Exported {
  readonly value: ts.Type | undefined;
  readonly type: ts.Type | undefined;
}

function readExported(program: ts.Program, file: string): ReadonlyMap<string, Exported> {
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (module === undefined) throw new Error(`${file} is not a module`);
  const values = new Set(
    checker
      .getTypeOfSymbol(module)
      .getProperties()
      .map(({ name }) => name),
  );
  return new Map(
    checker.getExportsOfModule(module).map((symbol) => {
      const target = (symbol.flags & ts.SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol);
      const value = values.has(symbol.name) ? checker.getTypeOfSymbol(target) : undefined;
      const type =
        (target.flags & ts.SymbolFlags.Type) === 0 ? undefined : checker.getDeclaredTypeOfSymbol(target);
      return [symbol.name, { value, type }];
    }),
  );
}

function listComparisons(place: string, before: Exported, now: Exported | undefined): readonly Step[] {
  const uses = [
    ['value', 'receives'],
    ['type', 'receives'],
    ['type', 'supplies'],
  ] as const;
  return uses.flatMap(([meaning, use]): readonly Step[] => {
    const [released, today] = [before[meaning], now?.[meaning]];
    if (released === undefined) return [];
    return [today === undefined ? { place, kind: 'removed' } : { released, today, use, place }];
  });
}

/** Parsed files by path. Each comparison reads today's sources and their dependencies, and parsing them is most of its work. */
const parsed = new Map<string, ts.SourceFile | undefined>();

function createHost(): ts.CompilerHost {
  const host = ts.createCompilerHost(options);
  host.readFile = (fileName) => {
    const text = ts.sys.readFile(fileName);
    return text !== undefined && isWorkspaceManifest(fileName) ? removeVersion(text) : text;
  };
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  const parse = host.getSourceFile.bind(host);
  host.getSourceFile = (fileName, language) => {
    if (!parsed.has(fileName)) parsed.set(fileName, parse(fileName, language));
    return parsed.get(fileName);
  };
  return host;
}

function isWorkspaceManifest(file: string): boolean {
  return file.endsWith('/package.json') && !realpathSync(file).includes('/node_modules/');
}

/**
 * TypeScript loads only one of two imported packages with the same name and version, which would compare a package with itself. It
 * keeps packages without a version apart.
 */
function removeVersion(manifest: string): string {
  return JSON.stringify({ ...(JSON.parse(manifest) as object), version: undefined });
}
