import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreFolder } from '@moult/aws/internal';
import { onSignals } from '@moult/cli/internal/output';
import { home, reportsFolder } from '../cloud/workspace.js';
import { requireScenario } from '../scenario/scenarios.js';
import { loadRehearsal } from '../service/rehearsals.js';
import { Screen } from '../show/screen.js';
import { rehearse } from './rehearse.js';
import type { RehearsalRequest } from '../request/request.js';
import type { RehearsalResult } from '../report/result.js';

/** Runs a rehearsal in a terminal: shows progress, handles Ctrl-C, and writes the report to disk. */
export async function rehearseInTerminal(request: RehearsalRequest): Promise<RehearsalResult> {
  const scenario = requireScenario(request.scenario);
  const service = request.own?.service ?? (await loadRehearsal(request.service, request));
  const folder = join(reportsFolder, `${stamp(new Date())}-${scenario.name}`);
  const log = join(folder, 'rehearsal.log');
  ignoreFolder(home, reportsFolder);
  mkdirSync(folder, { recursive: true });
  using show = new Screen(process.stderr, {
    quiet: request.quiet,
    verbose: request.verbose ?? false,
    // Appends to the log file synchronously, so that the log is complete after a crash.
    log: (line) => appendFileSync(log, `${line}\n`),
    now: () => performance.now(),
  });
  using interrupts = onSignals((line) => show.announce(line));
  return { ...(await rehearse({ request, service, scenario, show, interrupts, folder })), log };
}

/** A sortable UTC timestamp: `20261122-181500`. */
function stamp(now: Date): string {
  return now.toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-');
}
