import { newClients } from '@moult/aws';
import { closeClients } from '@moult/aws/internal';
import {
  accessFrom,
  type Finding,
  findingLine,
  type Interrupts,
  preflightCommand,
} from '@moult/operator/internal';
import { CommandFailed } from '@moult/service';
import { confirmOnTerminal, onSignals, openPrompt } from '@moult/cli/internal/output';
import { reportsFolder } from '../cloud/workspace.js';
import { hintsOf } from '../own/own-sessions.js';
import { configOf } from '../request/config-of.js';
import { formatCommand, type RehearsalRequest } from '../request/request.js';
import { executeOnRelease } from '../service/execute-command.js';
import { requireScenario } from '../scenario/scenarios.js';
import { loadRehearsal } from '../service/rehearsals.js';
import { resolveAccountParts, type AccountAccess } from '../account/account.js';
import { estimateLines } from './estimate.js';
import { removeKilledRuns } from '../account/remove-run.js';

type Variables = Readonly<Record<string, string | undefined>>;

/** The preflight findings to ignore, because the rehearsal creates its own image and key pair. */
const ownSubjects: readonly string[] = ['image', 'key pair'];

/**
 * Prints the estimated duration, cost and blockers of a rehearsal, and asks for confirmation before creating anything.
 * @throws {CommandFailed} if it is blocked or declined.
 */
export async function confirmCost(
  request: RehearsalRequest,
  variables: Variables,
  say: (line: string) => void,
): Promise<void> {
  await withRehearsalAccount(request, variables, say, async (route, interrupts) => {
    const { account, stateBucket, stateBucketOwner } = await resolveAccountParts(route);
    for (const line of estimateLines(request, account)) say(line);
    const refused: Finding[] = [];
    for (const finding of await runPreflight(request, {
      access: route,
      bucket: { stateBucket, stateBucketOwner },
      interrupts,
    })) {
      if (ownSubjects.includes(finding.subject)) continue;
      say(findingLine(finding));
      if (finding.state === 'refused') refused.push(finding);
    }
    const [first] = refused;
    if (first !== undefined)
      throw CommandFailed.of(
        'account-not-ready',
        4,
        `This account cannot run a rehearsal yet: ${refused.map(({ subject }) => subject).join(', ')}.`,
        first.next,
      );
    const next = `${formatCommand(request)} --yes`;
    const confirm = (question: string): Promise<boolean> =>
      confirmOnTerminal(question, { yes: request.yes, next, prompt: openPrompt(interrupts.first) });
    if (!(await confirm('Create these resources, and delete them afterwards?')))
      throw CommandFailed.of('declined', 1, 'Cancelled. No resources were created.');
  });
}

/** Deletes the leftover resources of killed rehearsals from an account, and nothing else. */
export async function cleanUp(
  request: RehearsalRequest,
  variables: Variables,
  say: (line: string) => void,
): Promise<void> {
  await withRehearsalAccount(request, variables, say, async (route) => {
    const removed = await removeKilledRuns(await resolveAccountParts(route));
    say(
      removed.length === 0
        ? 'no leftover resources of killed rehearsals were found'
        : `removed: ${removed.join(', ')}`,
    );
  });
}

async function withRehearsalAccount(
  { region, own }: RehearsalRequest,
  variables: Variables,
  say: (line: string) => void,
  work: (route: AccountAccess, interrupts: Interrupts) => Promise<void>,
): Promise<void> {
  const copy = own?.service.copy;
  const access = copy?.cloud ?? accessFrom(variables, region);
  if (access.notice !== undefined) say(access.notice);
  using interrupts = onSignals(say);
  const clients = newClients(access.client);
  try {
    const bucket = { stateBucket: copy?.stateBucket, stateBucketOwner: copy?.stateBucketOwner };
    await work({ access, clients, region, ...bucket, reportsFolder, variables, say }, interrupts);
  } finally {
    closeClients(clients);
  }
}

async function runPreflight(
  request: RehearsalRequest,
  {
    access: route,
    bucket,
    interrupts,
  }: {
    access: AccountAccess;
    bucket: Record<'stateBucket' | 'stateBucketOwner', string>;
    interrupts: Interrupts;
  },
): Promise<readonly Finding[]> {
  const service = request.own?.service ?? (await loadRehearsal(request.service, request));
  const scenario = requireScenario(request.scenario);
  const parts = {
    config: { ...configOf(request, scenario, request.own?.service), ...bucket },
    // A derived starting image has the target's base image, so the first release's own base need not exist.
    release: service.olderImage === undefined ? service.from : service.to,
    cloud: route.access,
    interrupts,
    say: () => undefined,
    hints: hintsOf(request, service, 'create'),
  };
  return executeOnRelease(preflightCommand, {}, parts);
}
