import type { Laboratory } from '@moult/laboratory';

/** A script that replaces a PostgreSQL program on a node. In it, `$real` is the original. */
interface Planted {
  readonly node: string;
  readonly program: string;
  readonly script: string;
  /** The program's major version; default: 17. */
  readonly major?: number;
}

/** Replaces a program with a script. Returns an idempotent function that restores it. */
export async function plant(
  lab: Laboratory,
  { node, program, script, major = 17 }: Planted,
): Promise<() => Promise<void>> {
  const path = `/usr/lib/postgresql/${String(major)}/bin/${program}`;
  await lab.root(
    node,
    `mv ${path} ${path}.real
cat >${path} <<'PLANTED'
#!/bin/sh
real=${path}.real
${script}
PLANTED
chmod 755 ${path}`,
  );
  return async () => {
    await lab.root(node, `[ ! -e ${path}.real ] || mv ${path}.real ${path}`);
  };
}
