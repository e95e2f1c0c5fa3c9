const indexes = new WeakMap<readonly object[], Map<string, unknown>>();
const groups = new WeakMap<readonly object[], Map<string, unknown>>();

/**
 * Indexes an observation's rows by node, cached per array. Every gate looks nodes up, and a linear search would make a decision quadratic
 * in the cluster size.
 */
export function byNode<Row extends { readonly node: string }>(
  rows: readonly Row[],
): ReadonlyMap<string, Row> {
  return index(rows, (row) => row.node);
}

/** Indexes rows by id, cached per array. */
export function byId<Row extends { readonly id: string }>(rows: readonly Row[]): ReadonlyMap<string, Row> {
  return index(rows, (row) => row.id);
}

/** Indexes rows by instance, cached per array. */
export function byInstance<Row extends { readonly instance: string }>(
  rows: readonly Row[],
): ReadonlyMap<string, Row> {
  return index(rows, (row) => row.instance);
}

/** Groups rows by node, cached per array. */
export function groupByNode<Row extends { readonly node: string }>(
  rows: readonly Row[],
): ReadonlyMap<string, readonly Row[]> {
  const known = groups.get(rows);
  if (known !== undefined) return known as Map<string, Row[]>;
  const built = Map.groupBy(rows, (row) => row.node);
  groups.set(rows, built);
  return built;
}

function index<Row extends object>(
  rows: readonly Row[],
  key: (row: Row) => string,
): ReadonlyMap<string, Row> {
  const known = indexes.get(rows);
  if (known !== undefined) return known as Map<string, Row>;
  const built = new Map(rows.map((row) => [key(row), row]));
  indexes.set(rows, built);
  return built;
}

const sets = new WeakMap<readonly string[], ReadonlySet<string>>();

/** A list as a set, built once per list. */
export function asSet(list: readonly string[]): ReadonlySet<string> {
  const known = sets.get(list);
  if (known !== undefined) return known;
  const built = new Set(list);
  sets.set(list, built);
  return built;
}
