import ts from 'typescript';

/** An export of a module. */
export interface ExportedName {
  readonly name: string;
  readonly isType: boolean;
}

/**
 * Lists the exports of a module. The syntax is enough to tell types from values, because `verbatimModuleSyntax` requires `type` on every
 * re-exported type. Throws on `export *`, which hides the names.
 */
export function listExports(source: string): readonly ExportedName[] {
  const { statements } = ts.createSourceFile('index.ts', source, ts.ScriptTarget.Latest);
  return statements.flatMap((one) => (ts.isExportDeclaration(one) ? listReexported(one) : listDeclared(one)));
}

function listReexported({ exportClause, isTypeOnly }: ts.ExportDeclaration): readonly ExportedName[] {
  if (exportClause === undefined || !ts.isNamedExports(exportClause))
    throw new Error('An entry point must list its exports by name; `export *` is not supported.');
  return exportClause.elements.map((one) => ({ name: one.name.text, isType: isTypeOnly || one.isTypeOnly }));
}

function listDeclared(statement: ts.Statement): readonly ExportedName[] {
  const modifiers = ts.canHaveModifiers(statement) ? ts.getModifiers(statement) : undefined;
  if (modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) !== true) return [];
  const declarations = ts.isVariableStatement(statement)
    ? statement.declarationList.declarations
    : [statement as ts.DeclarationStatement];
  const isType = ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement);
  return declarations.flatMap(({ name }) =>
    name !== undefined && ts.isIdentifier(name) ? [{ name: name.text, isType }] : [],
  );
}
