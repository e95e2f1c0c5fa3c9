// The commands behind `Cluster`. This entry point is internal: only Moult's own packages import it.
export { type Frontend, processFrontend } from './program/frontend.js';
export { onAbort } from './program/interrupts.js';
export { manageBackups } from './backup/backup.js';
export { parseBackupCommand } from './backup/backup-request.js';
export { control } from './provisioned/commands/control.js';
export { chooseScope, findStartTraits } from './cluster/command-traits.js';
export { type ClusterCommands, createClusterCommands } from './cluster/defined-cluster.js';
export { withAdopted, withManagedAdopted, withProvisioned } from './cluster/open-command.js';
export { createAdoptedAccess } from './cluster/node-access.js';
export { readLogs, runOnNode } from './cluster/node-commands.js';
