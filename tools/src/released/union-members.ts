import ts from 'typescript';

/** The members of a union, or the type itself. */
export function listMembers(type: ts.Type): readonly ts.Type[] {
  return type.isUnion() ? type.types : [type];
}

/** Whether a type is an object type, or an intersection of object types. */
export function isStructured(type: ts.Type): boolean {
  return type.isIntersection() ? type.types.every(isStructured) : (type.flags & ts.TypeFlags.Object) !== 0;
}

/**
 * The member of `target` that is the other version of a member of `source`, if there is one. Members are matched by their shape, because
 * most have no name and the others may be renamed.
 */
export function findOtherVersion(
  checker: ts.TypeChecker,
  member: ts.Type,
  source: ts.Type,
  target: ts.Type,
): ts.Type | undefined {
  const measure = (a: ts.Type, b: ts.Type): number =>
    isSameVariant(checker, a, b) ? measureDistance(checker, a, b) : Infinity;
  const distances = listMembers(target).map((other) => measure(member, other));
  const least = Math.min(...distances);
  if (least === Infinity) return undefined;
  const closest = listMembers(target).filter((_, index) => distances[index] === least);
  const other =
    closest.length === 1
      ? closest[0]
      : (closest.find((one) => checker.isTypeAssignableTo(member, one)) ?? closest[0]);
  const isTaken =
    other !== undefined && listMembers(source).some((sibling) => measure(sibling, other) < least);
  return isTaken ? undefined : other;
}

/** Whether two members of unions can be versions of one variant: they share a property, and no literal tells them apart. */
function isSameVariant(checker: ts.TypeChecker, a: ts.Type, b: ts.Type): boolean {
  if (!isStructured(a) || !isStructured(b)) return false;
  const literalsOf = (property: ts.Symbol | undefined): readonly ts.Type[] => {
    if (property === undefined) return [];
    const type = checker.getTypeOfSymbol(property);
    const members = listMembers(checker.getBaseConstraintOfType(type) ?? type);
    return members.every(({ flags }) => (flags & ts.TypeFlags.Literal) !== 0) ? members : [];
  };
  const count = a.getProperties().length + b.getProperties().length;
  if (count > 0 && countUnshared(a, b) === count) return false;
  return a.getProperties().every((property) => {
    const [mine, theirs] = [literalsOf(property), literalsOf(b.getProperty(property.name))];
    const overlaps = mine.some((one) => theirs.some((other) => checker.isTypeAssignableTo(one, other)));
    return mine.length === 0 || theirs.length === 0 || overlaps;
  });
}

function countUnshared(a: ts.Type, b: ts.Type): number {
  const countMissing = (from: ts.Type, to: ts.Type): number =>
    from.getProperties().filter(({ name }) => to.getProperty(name) === undefined).length;
  return countMissing(a, b) + countMissing(b, a);
}

/** How many properties only one of two types has, including the properties of their shared properties. */
function measureDistance(checker: ts.TypeChecker, a: ts.Type, b: ts.Type): number {
  return a.getProperties().reduce(
    (sum, mine) => {
      const theirs = b.getProperty(mine.name);
      if (theirs === undefined) return sum;
      const [one, other] = [checker.getTypeOfSymbol(mine), checker.getTypeOfSymbol(theirs)];
      return isStructured(one) && isStructured(other) ? sum + countUnshared(one, other) : sum;
    },
    countUnshared(a, b),
  );
}
