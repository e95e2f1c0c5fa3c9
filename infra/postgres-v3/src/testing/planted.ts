import type { Laboratory } from '@moult/laboratory';

/**
 * Replaces a PostgreSQL 17 program on a node with a script, in which `$real` is the original. Returns an idempotent function that restores
 * it.
 */
export async function plant(
  lab: Laboratory,
  { node, program, script }: { readonly node: string; readonly program: string; readonly script: string },
): Promise<() => Promise<void>> {
  const path = `/usr/lib/postgresql/17/bin/${program}`;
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
