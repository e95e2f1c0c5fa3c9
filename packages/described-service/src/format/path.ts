const field = String.raw`[\w:/@-]+`;
const step = String.raw`\.(${field})|\[\*\]|\[(${field})=([^\]]*)\]|\.\*`;

/**
 * The regular expression of a path: fields joined by dots. `[*]` takes every element of a list, `[field=value]` those that match, and `.*`
 * every value of an object.
 */
export function pathSyntax(): RegExp {
  return new RegExp(`^${field}(?:${step})*$`);
}

/** The scalar values at a path, as text. A missing field, `null`, a list and an object yield nothing. */
export function valuesAt(root: unknown, path: string): readonly string[] {
  let values: readonly unknown[] = [root];
  for (const [text, name, key, wanted] of `.${path}`.matchAll(new RegExp(step, 'g'))) {
    if (name !== undefined) values = values.map((value) => fieldOf(value, name));
    else if (text === '.*')
      values = values.flatMap((value): unknown[] =>
        typeof value === 'object' ? Object.values(value ?? {}) : [],
      );
    else
      values = values
        .flatMap((value) => (Array.isArray(value) ? (value as unknown[]) : []))
        .filter((element) => key === undefined || scalarText(fieldOf(element, key)) === wanted);
  }
  return values.flatMap((value) => scalarText(value) ?? []);
}

/** The value at a path; undefined unless there is exactly one. */
export function valueAt(root: unknown, path: string): string | undefined {
  const values = valuesAt(root, path);
  return values.length === 1 ? values[0] : undefined;
}

function fieldOf(value: unknown, name: string): unknown {
  const isPresent = typeof value === 'object' && value !== null && Object.hasOwn(value, name);
  return isPresent ? (value as Record<string, unknown>)[name] : undefined;
}

function scalarText(value: unknown): string | undefined {
  if (typeof value === 'string') return value;
  return typeof value === 'number' || typeof value === 'boolean' ? String(value) : undefined;
}
