import { abortCommand } from './abort/index.js';
import { accessCommand } from './access/index.js';
import { applyCommand } from './apply/index.js';
import { backupCommand } from './backup/index.js';
import { buildCommand } from './build/index.js';
import { checkImageCommand } from './check-image/index.js';
import { connectCommand } from './connect/index.js';
import { createCommand } from './create/index.js';
import { destroyCommand } from './destroy/index.js';
import { finalizeCommand } from './finalize/index.js';
import { journalCommand } from './journal/index.js';
import { logsCommand } from './logs/index.js';
import { outputsCommand } from './outputs/index.js';
import { pauseCommand } from './pause/index.js';
import { planCommand } from './plan/index.js';
import { policyCommand } from './policy/index.js';
import { preflightCommand } from './preflight/index.js';
import { releaseCommand } from './release/index.js';
import { renewCertificatesCommand } from './renew-certificates/index.js';
import { repairCommand } from './repair/index.js';
import { replaceCommand } from './replace/index.js';
import { restoreCommand } from './restore/index.js';
import { resumeCommand } from './resume/index.js';
import { rollbackCommand } from './rollback/index.js';
import { sshCommand } from './ssh/index.js';
import { statusCommand } from './status/index.js';
import { sweepCommand } from './sweep/index.js';
import { switchoverCommand } from './switchover/index.js';
import { testCreateCommand } from './test-create/index.js';
import { testUpgradeCommand } from './test-upgrade/index.js';
import { upgradeCommand } from './upgrade/index.js';
import type { ClusterCommand } from './command.js';
import { restartCommand } from './restart/index.js';

/** Every command on a cluster, in the order of the help text. */
export const catalogue: readonly ClusterCommand[] = [
  planCommand,
  applyCommand,
  createCommand,
  upgradeCommand,
  rollbackCommand,
  finalizeCommand,
  repairCommand,
  replaceCommand,
  restartCommand,
  switchoverCommand,
  destroyCommand,
  releaseCommand,
  checkImageCommand,
  statusCommand,
  connectCommand,
  logsCommand,
  sshCommand,
  outputsCommand,
  preflightCommand,
  policyCommand,
  pauseCommand,
  resumeCommand,
  abortCommand,
  journalCommand,
  accessCommand,
  backupCommand,
  restoreCommand,
  renewCertificatesCommand,
  sweepCommand,
  testCreateCommand,
  testUpgradeCommand,
  buildCommand,
];
