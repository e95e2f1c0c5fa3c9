import ts from 'typescript';

/** The source file of one module, as it was released and as it is today. */
interface ModulePair {
  readonly specifier: string;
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
 * The exported values, as `specifier: name`, whose type today is not assignable to their released type: a new required parameter, a
 * narrower parameter, a wider result. Types are compared where a value uses them. Throws if a module cannot be read. A file is read only
 * once per process.
 */
export function incompatibleExports(pairs: readonly ModulePair[]): readonly string[] {
  const files = pairs.flatMap(({ released, today }) => [released, today]);
  const program = ts.createProgram(files, options, declarationHost());
  const checker = program.getTypeChecker();
  const valuesOf = (file: string): ReadonlyMap<string, ts.Type> => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} is not a module`);
    const values = checker.getTypeOfSymbol(module).getProperties();
    return new Map(values.map((value) => [value.name, checker.getTypeOfSymbol(value)]));
  };
  return pairs.flatMap(({ specifier, released, today }) => {
    const current = valuesOf(today);
    return [...valuesOf(released)]
      .filter(([name, type]) => {
        const now = current.get(name);
        return now === undefined || !checker.isTypeAssignableTo(now, type);
      })
      .map(([name]) => `${specifier}: ${name}`);
  });
}

/** Parsed files by path. Each comparison reads today's sources and their dependencies, and parsing them is most of its work. */
const parsed = new Map<string, ts.SourceFile | undefined>();

/** Serves each source file as its public declarations. Private members would make two copies of one class incompatible. */
function declarationHost(): ts.CompilerHost {
  const host = ts.createCompilerHost(options);
  host.readFile = (fileName) => {
    const text = ts.sys.readFile(fileName);
    if (text === undefined || !/(?<!\.d)\.ts$/.test(fileName)) return text;
    const { outputText } = ts.transpileDeclaration(text, {
      fileName,
      compilerOptions: { removeComments: true },
    });
    return outputText.replaceAll(/^\s*(#private|private (?!constructor).*);$/gm, '');
  };
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  const parse = host.getSourceFile.bind(host);
  host.getSourceFile = (fileName, language) => {
    if (!parsed.has(fileName)) parsed.set(fileName, parse(fileName, language));
    return parsed.get(fileName);
  };
  return host;
}
