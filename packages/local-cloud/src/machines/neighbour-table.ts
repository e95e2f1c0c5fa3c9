import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** The file in the boot folder that holds a container's neighbour table, as `ip -batch` lines. */
const neighbourTable = 'neighbours';

/** Writes a container's neighbour table atomically. A missing folder is ignored, because the container is being removed. */
export async function keepNeighbours(folder: string, lines: string): Promise<void> {
  const file = join(folder, neighbourTable);
  const next = `${file}.new`;
  try {
    await writeFile(next, `${lines}\n`);
    await rename(next, file);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT')) throw error;
  }
}

/**
 * Returns shell code that installs a service to restore the neighbour table. systemd-networkd deletes entries that it did not create
 * whenever it configures the interface. The service rewrites the table after each deletion, and once after a second for deletions that it
 * missed.
 */
export function neighbourRestoreScript(folder: string): string {
  const units = '/run/systemd/system';
  const unit = 'local-cloud-neighbours.service';
  return `mkdir -p ${units}/systemd-networkd.service.wants
cat >/run/local-cloud-neighbours <<'END'
again() { ip -force -batch ${folder}/${neighbourTable}; }
ip monitor neigh dev eth0 | {
  sleep 1
  again
  while read -r event rest; do [ "$event" != Deleted ] || again; done
}
END
cat >${units}/${unit} <<'END'
[Unit]
Description=The neighbours that the host knows of
DefaultDependencies=no
Before=systemd-networkd.service

[Service]
ExecStart=/bin/sh /run/local-cloud-neighbours
END
ln -sf ../${unit} ${units}/systemd-networkd.service.wants/${unit}
`;
}
