const field = String.raw`[\w:/@-]+`;
const step = String.raw`\.(${field})|\[\*\]|\[(${field})=([^\]]*)\]|\.\*`;

/**
 * Whether a text is a path: fields joined by dots. `[*]` and `.*` take every element of a list or an object, and `[field=value]` those that
 * match.
 */
export function isPath(text: string): boolean {
  return new RegExp(`^${field}(?:${step})*$`).test(text);
}

/** Everything at a path. A missing field yields nothing. */
export function selectPath(root: unknown, path: string): readonly unknown[] {
  let values: readonly unknown[] = [root];
  for (const [, name, key, wanted] of `.${path}`.matchAll(new RegExp(step, 'g'))) {
    if (name !== undefined) values = values.map((value) => fieldOf(value, name));
    else
      values = values
        .flatMap((value): unknown[] => (typeof value === 'object' ? Object.values(value ?? {}) : []))
        .filter((element) => key === undefined || scalarText(fieldOf(element, key)) === wanted);
  }
  return values.filter((value) => value !== undefined);
}

/** Whether a path reaches a list or an object of which it takes no element. */
export function endsInEmptyList(root: unknown, path: string): boolean {
  return [...path.matchAll(new RegExp(step, 'g'))].some(
    ({ 0: text, 1: name, index }) =>
      name === undefined &&
      selectPath(root, path.slice(0, index)).length > 0 &&
      selectPath(root, path.slice(0, index + text.length)).length === 0,
  );
}

function fieldOf(value: unknown, name: string): unknown {
  const isPresent = typeof value === 'object' && value !== null && Object.hasOwn(value, name);
  return isPresent ? (value as Record<string, unknown>)[name] : undefined;
}

/** A scalar as text. Undefined for `null`, a list and an object. */
export function scalarText(value: unknown): string | undefined {
  if (typeof value === 'string') return value;
  return typeof value === 'number' || typeof value === 'bigint' || typeof value === 'boolean'
    ? String(value)
    : undefined;
}
