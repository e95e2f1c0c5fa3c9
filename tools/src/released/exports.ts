import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { globSync } from 'tinyglobby';
import ts from 'typescript';
import { z } from 'zod';

/** Exported names by import specifier (`@moult/cli/program`). A type-only export is written `type Name`. */
type Exports = Readonly<Record<string, readonly string[]>>;

/** Parses `exports.json` of a released commit. */
export const exportsSchema: z.ZodType<Exports> = z.record(z.string(), z.array(z.string()));

const manifestSchema = z.object({
  name: z.string(),
  nx: z.object({ tags: z.array(z.string()).default([]) }).optional(),
  exports: z.record(z.string(), z.union([z.string(), z.object({ '@moult/source': z.string() })])).default({}),
});

/** The source file of every subpath of every public package in a checkout, by import specifier. */
export function entryPoints(folder: string): ReadonlyMap<string, string> {
  const { workspaces } = z
    .object({ workspaces: z.array(z.string()) })
    .parse(JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')));
  const patterns = workspaces.map((workspace) => `${workspace}/package.json`);
  const manifests = globSync(patterns, { cwd: folder, absolute: true }).sort();
  const entries = manifests.flatMap((path) => {
    const { name, nx, exports } = manifestSchema.parse(JSON.parse(readFileSync(path, 'utf8')));
    if (nx?.tags.includes('public') !== true) return [];
    return Object.entries(exports).map(([subpath, target]): [string, string] => [
      name + subpath.slice(1),
      join(dirname(path), typeof target === 'string' ? target : target['@moult/source']),
    ]);
  });
  return new Map(entries.filter(([, file]) => existsSync(file)));
}

/** Reads the exports of a checkout. A subpath that is not a module, such as a JSON schema, has no names. */
export function readExports(folder: string): Exports {
  return Object.fromEntries(
    [...entryPoints(folder)].map(([specifier, file]) => [
      specifier,
      file.endsWith('.ts') ? exportedNames(readFileSync(file, 'utf8')) : [],
    ]),
  );
}

/**
 * The names that a module exports, sorted. The syntax is enough to tell types from values, because `verbatimModuleSyntax` requires
 * `type` on every re-exported type. Throws on `export *`, which hides the names. Pure.
 */
export function exportedNames(source: string): readonly string[] {
  const { statements } = ts.createSourceFile('index.ts', source, ts.ScriptTarget.Latest);
  const names = statements.flatMap((one) =>
    ts.isExportDeclaration(one) ? listedNames(one) : declaredNames(one),
  );
  return [...new Set(names)].sort();
}

function listedNames({ exportClause, isTypeOnly }: ts.ExportDeclaration): readonly string[] {
  if (exportClause === undefined || !ts.isNamedExports(exportClause))
    throw new Error('An entry point must list its exports by name; `export *` is not supported.');
  return exportClause.elements.map((one) => `${isTypeOnly || one.isTypeOnly ? 'type ' : ''}${one.name.text}`);
}

function declaredNames(statement: ts.Statement): readonly string[] {
  const modifiers = ts.canHaveModifiers(statement) ? ts.getModifiers(statement) : undefined;
  if (modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) !== true) return [];
  if (ts.isVariableStatement(statement))
    return statement.declarationList.declarations.flatMap(({ name }) =>
      ts.isIdentifier(name) ? [name.text] : [],
    );
  if (ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement))
    return [`type ${statement.name.text}`];
  const isNamed = ts.isFunctionDeclaration(statement) || ts.isClassDeclaration(statement);
  return isNamed && statement.name !== undefined ? [statement.name.text] : [];
}

/** The released subpaths and names that are no longer exported. A value may replace a type, as a class does. Pure. */
export function missingExports(released: Exports, today: Exports): readonly string[] {
  return Object.entries(released).flatMap(([specifier, names]) => {
    const current = today[specifier];
    if (current === undefined) return [specifier];
    return names
      .filter((name) => !current.includes(name) && !current.includes(name.replace(/^type /, '')))
      .map((name) => `${specifier}: ${name}`);
  });
}
