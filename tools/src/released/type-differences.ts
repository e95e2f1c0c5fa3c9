import ts from 'typescript';
import { findOtherVersion, isStructured, listMembers } from './union-members.js';

/** One change of a declaration that can stop a released program from compiling. */
export interface Difference {
  /** The declaration that changed, such as `AcceptedPlan.run` or `load(file)`. */
  readonly place: string;
  /** `wider`: a program receives something new. `narrower`: it can no longer supply something. `required`: it must supply more. */
  readonly kind: 'removed' | 'required' | 'wider' | 'narrower';
  /** The type that no longer fits, for `wider` and `narrower`. */
  readonly type?: string;
}

/** Two versions of one type. A program either receives values of the type from a package, or supplies them to it. */
interface Comparison {
  readonly released: ts.Type;
  readonly today: ts.Type;
  readonly use: 'receives' | 'supplies';
  readonly place: string;
}

/** A comparison that remains to be made, or its result. */
export type Step = Comparison | Difference;

/** Each pair of object types is expanded once, so only a generic type that wraps its own argument reaches this limit. */
const maxSteps = 1_000_000;

/**
 * Every difference in the compared types and in the types that they mention, at the declaration that causes it. The compiler's own
 * check stops at the first difference, so that one accepted change would hide all others in the same export. Throws if a type expands without end.
 */
export function findDifferences(checker: ts.TypeChecker, first: readonly Step[]): readonly Difference[] {
  const differences: Difference[] = [];
  const seen = { receives: new Map<ts.Type, Set<ts.Type>>(), supplies: new Map<ts.Type, Set<ts.Type>>() };
  const steps: Step[] = [...first];
  // The loop also visits the steps that it appends.
  for (const step of steps) {
    if (steps.length > maxSteps) throw new Error(`The type of ${step.place} expands without end.`);
    if ('kind' in step) differences.push(step);
    else if (step.released !== step.today) {
      const partners = seen[step.use].get(step.released) ?? new Set();
      if (isStructured(step.released) && isStructured(step.today) && partners.has(step.today)) continue;
      seen[step.use].set(step.released, partners.add(step.today));
      steps.push(...compareTypes(checker, step));
    }
  }
  return differences;
}

/** The type of the values that flow, and the type that they must fit. */
function orderByFlow({ released, today, use }: Comparison): readonly [ts.Type, ts.Type] {
  return use === 'receives' ? [today, released] : [released, today];
}

function compareTypes(checker: ts.TypeChecker, pair: Comparison): readonly Step[] {
  const { released, today } = pair;
  if (isGeneric(released) || isGeneric(today)) return compareGenerics(checker, pair);
  if (released.isUnion() || today.isUnion()) return compareUnions(checker, pair);
  return isStructured(released) && isStructured(today)
    ? compareObjects(checker, pair)
    : checkAssignable(checker, pair);
}

/** Whether a type cannot be examined until its type parameters are known. */
function isGeneric(type: ts.Type): boolean {
  return type.isUnionOrIntersection()
    ? type.types.some(isGeneric)
    : (type.flags & ts.TypeFlags.InstantiableNonPrimitive) !== 0;
}

/** The compiler treats the type parameters of two declarations as unrelated, so their defaults or constraints are compared instead. */
function compareGenerics(checker: ts.TypeChecker, pair: Comparison): readonly Step[] {
  const { released, today } = pair;
  if (released.isIntersection() && today.isIntersection() && released.types.length === today.types.length)
    return zip(released.types, today.types).map(([before, now]) => ({
      ...pair,
      released: before,
      today: now,
    }));
  if (isIndexedAccess(released) && isIndexedAccess(today)) {
    return [
      { ...pair, released: released.objectType, today: today.objectType },
      { ...pair, released: released.indexType, today: today.indexType },
    ];
  }
  const constrain = (type: ts.Type): ts.Type =>
    isGeneric(type) ? (checker.getBaseConstraintOfType(type) ?? checker.getUnknownType()) : type;
  // The program chooses a type argument, wherever the parameter appears.
  if (released.isTypeParameter() && today.isTypeParameter())
    return [{ ...pair, released: constrain(released), today: constrain(today), use: 'supplies' }];
  const implied = today.isTypeParameter() ? today.getDefault() : undefined;
  const next = { ...pair, released: constrain(released), today: constrain(implied ?? today) };
  return isGeneric(next.released) || isGeneric(next.today) ? checkAssignable(checker, next) : [next];
}

function isIndexedAccess(type: ts.Type): type is ts.IndexedAccessType {
  return (type.flags & ts.TypeFlags.IndexedAccess) !== 0;
}

function checkAssignable(checker: ts.TypeChecker, pair: Comparison): readonly Difference[] {
  const [source, target] = orderByFlow(pair);
  return checker.isTypeAssignableTo(source, target) ? [] : [describeMisfit(checker, pair, source)];
}

function describeMisfit(checker: ts.TypeChecker, { place, use }: Comparison, type: ts.Type): Difference {
  const label = type.getProperty('kind');
  const shown = label === undefined ? type : checker.getTypeOfSymbol(label);
  const name = checker.typeToString(checker.getBaseConstraintOfType(shown) ?? shown);
  return { place, kind: use === 'receives' ? 'wider' : 'narrower', type: name };
}

/** Compares each member with its other version. A member that has none is a difference, unless it fits the union anyway. */
function compareUnions(checker: ts.TypeChecker, pair: Comparison): readonly Step[] {
  const [source, target] = orderByFlow(pair);
  const alias = checker.getNonNullableType(pair.released).aliasSymbol;
  const place = alias === undefined || isFromLibrary(alias) ? pair.place : alias.name;
  return listMembers(source).flatMap((member): readonly Step[] => {
    if (listMembers(target).includes(member)) return [];
    const other = findOtherVersion(checker, member, source, target);
    if (other === undefined) {
      const fits = checker.isTypeAssignableTo(member, target);
      return fits ? [] : [describeMisfit(checker, { ...pair, place }, member)];
    }
    const [released, today] = pair.use === 'receives' ? [other, member] : [member, other];
    return [{ ...pair, released, today, place }];
  });
}

function compareObjects(checker: ts.TypeChecker, pair: Comparison): readonly Step[] {
  const { released, today } = pair;
  const [before, now] = [findLibraryType(checker, released), findLibraryType(checker, today)];
  if (before !== undefined && now !== undefined) {
    const [source, target] = orderByFlow(pair);
    const isArrayAsReadonly = checker.isArrayType(source) && target.getSymbol()?.name === 'ReadonlyArray';
    if (before.target !== now.target && !isArrayAsReadonly) return checkAssignable(checker, pair);
    return zip(checker.getTypeArguments(before), checker.getTypeArguments(now))
      .slice(0, before.target.typeParameters?.length ?? 0)
      .map(([old, current]) => ({ ...pair, released: old, today: current }));
  }
  // A program's instances of a class come from today's constructor, so they have today's members.
  const isInstance = released.isClass() && today.isClass();
  if (isInstance && pair.use === 'supplies') return [];
  return [
    ...compareProperties(checker, pair),
    ...compareIndexes(checker, pair),
    ...compareCalls(checker, pair),
  ];
}

/** The type as a tuple, or as an instance of a generic type that both versions share, such as `Promise` or a schema of zod. */
function findLibraryType(checker: ts.TypeChecker, type: ts.Type): ts.TypeReference | undefined {
  const isReference = ((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference) !== 0;
  const isShared = checker.isTupleType(type) || isFromLibrary(type.getSymbol());
  return isReference && isShared ? (type as ts.TypeReference) : undefined;
}

function isFromLibrary(symbol: ts.Symbol | undefined): boolean {
  return symbol?.declarations?.[0]?.getSourceFile().fileName.includes('/node_modules/') === true;
}

function zip<T>(a: readonly T[], b: readonly T[]): readonly (readonly [T, T])[] {
  return a.flatMap((one, index) => (b[index] === undefined ? [] : [[one, b[index]] as const]));
}

function compareProperties(checker: ts.TypeChecker, pair: Comparison): readonly Step[] {
  const isRequired = (property: ts.Symbol | undefined): boolean =>
    property !== undefined && (property.flags & ts.SymbolFlags.Optional) === 0;
  const propertiesOf = (type: ts.Type): ReadonlyMap<string, ts.Symbol> =>
    new Map(
      type
        .getProperties()
        .filter((one) => !isPrivate(one.valueDeclaration))
        .map((property) => [property.name, property]),
    );
  const [released, today] = [propertiesOf(pair.released), propertiesOf(pair.today)];
  return [...new Map([...today, ...released])].flatMap(([name, property]): readonly Step[] => {
    const [before, now] = [released.get(name), today.get(name)];
    const place = namePlace(property.declarations?.[0]) ?? `${pair.place}.${name}`;
    if (now === undefined) return [{ place, kind: 'removed' }];
    const isNewlyRequired = pair.use === 'supplies' && isRequired(now) && !isRequired(before);
    const required: readonly Step[] = isNewlyRequired ? [{ place, kind: 'required' }] : [];
    if (before === undefined) return required;
    const types = { released: checker.getTypeOfSymbol(before), today: checker.getTypeOfSymbol(now) };
    return [...required, { ...pair, ...types, place }];
  });
}

function isPrivate(declaration: ts.Declaration | undefined): boolean {
  if (declaration === undefined) return false;
  const name = ts.getNameOfDeclaration(declaration);
  if (name !== undefined && ts.isPrivateIdentifier(name)) return true;
  return (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private) !== 0;
}

function compareIndexes(checker: ts.TypeChecker, pair: Comparison): readonly Step[] {
  const place = `${pair.place}[]`;
  return checker.getIndexInfosOfType(pair.released).map(({ keyType, type }): Step => {
    const now = checker.getIndexInfosOfType(pair.today).find((info) => info.keyType === keyType);
    return now === undefined
      ? { place, kind: 'removed' }
      : { ...pair, released: type, today: now.type, place };
  });
}

/** Compares calls and constructors. Overloads are matched by position, so a new one belongs after the released ones. */
function compareCalls(checker: ts.TypeChecker, pair: Comparison): readonly Step[] {
  return [ts.SignatureKind.Call, ts.SignatureKind.Construct].flatMap((kind) =>
    checker.getSignaturesOfType(pair.released, kind).flatMap((before, index): readonly Step[] => {
      const now = checker.getSignaturesOfType(pair.today, kind)[index];
      const place = `${pair.place}()`;
      if (isPrivate(before.declaration)) return [];
      if (now === undefined || isPrivate(now.declaration)) return [{ place, kind: 'removed' }];
      const result = { ...pair, released: before.getReturnType(), today: now.getReturnType(), place };
      const isIgnored = (orderByFlow(result)[1].flags & ts.TypeFlags.Void) !== 0;
      return [...compareParameters(checker, pair, [before, now]), ...(isIgnored ? [] : [result])];
    }),
  );
}

function compareParameters(
  checker: ts.TypeChecker,
  pair: Comparison,
  [released, today]: readonly [ts.Signature, ts.Signature],
): readonly Step[] {
  // Arguments flow against the function: a program supplies them to a function that it receives.
  const use = pair.use === 'receives' ? 'supplies' : 'receives';
  const [old, current] = [listParameters(checker, released), listParameters(checker, today)];
  return [...old, ...current.slice(old.length)].flatMap(({ name }, index): readonly Step[] => {
    const [before, now] = [old[index], current[index]];
    const place = `${pair.place}(${name})`;
    if (now === undefined) return [{ place, kind: 'removed' }];
    if (use === 'supplies' && now.isRequired && before?.isRequired !== true)
      return [{ place, kind: 'required' }];
    return before === undefined ? [] : [{ released: before.type, today: now.type, use, place }];
  });
}

interface Parameter {
  readonly name: string;
  readonly type: ts.Type;
  readonly isRequired: boolean;
}

/** The parameters of a signature, with one entry for each element of a rest parameter that is a tuple. */
function listParameters(checker: ts.TypeChecker, signature: ts.Signature): readonly Parameter[] {
  return signature.parameters.flatMap((symbol): readonly Parameter[] => {
    const { name, valueDeclaration: node } = symbol;
    const type = checker.getTypeOfSymbol(symbol);
    if (node === undefined || !ts.isParameter(node)) return [{ name, type, isRequired: true }];
    if (node.dotDotDotToken === undefined)
      return [{ name, type, isRequired: !checker.isOptionalParameter(node) }];
    if (!checker.isTupleType(type)) return [{ name, type, isRequired: false }];
    const tuple = type as ts.TupleTypeReference;
    return checker.getTypeArguments(tuple).map((element, index) => ({
      name: `${name}[${String(index)}]`,
      type: element,
      isRequired: index < tuple.target.minLength,
    }));
  });
}

/** The names of a declaration and of those that enclose it, joined by dots. */
function namePlace(declaration: ts.Node | undefined): string | undefined {
  if (declaration === undefined || ts.isSourceFile(declaration)) return undefined;
  const outer = namePlace(declaration.parent);
  const name = ts.getNameOfDeclaration(declaration as ts.Declaration)?.getText();
  return outer === undefined || name === undefined ? (outer ?? name) : `${outer}.${name}`;
}
