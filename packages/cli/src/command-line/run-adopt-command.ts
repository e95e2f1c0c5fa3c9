import { posix } from 'node:path';
import type { InstanceSelection } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import {
  type Account,
  adopt,
  adoptedHints,
  checkBeforeMove,
  loadAdoptableService,
  moveRootData,
  readTerraformState,
  readTextFile,
  surveyCluster,
  type TerraformInstances,
  withAdoptedAccount,
} from '@moult/operator/internal';
import { CommandStopped, askYesOrNo } from '@moult/operator/internal/output';
import type { AdoptOptions } from './adopt-command.js';
import type { MoultInvocation } from './cluster-commands.js';
import { CommandFailed } from '@moult/service';
import { processFrontend } from '../output/process-frontend.js';
import { confirmOnTerminal } from '../output/prompt.js';
import { printJson, recordResult } from '../output/say.js';

/** Size limit of a Terraform state file (MiB). Even a large account's state has only a few megabytes. */
const longestState = 256;

/** The invocation of `moult adopt`. */
export interface AdoptInvocation extends MoultInvocation {
  readonly options: AdoptOptions;
}

/** Runs `moult adopt`. */
export async function runAdoptCommand(
  name: string,
  { options, args, environment, services }: AdoptInvocation,
): Promise<void> {
  // Refuses an unsuitable service before the first AWS call.
  if (options.service !== undefined) await loadAdoptableService(services, options.service);
  const meant = instanceSelection(options);
  const files = fileOptions(options);
  const state = await readTerraformStateFile(options.terraformState);
  const given = { ...options } as Readonly<Record<string, unknown>>;
  const hints = adoptedHints(name, { options: given, args, environment });
  const frontend = processFrontend();
  return withAdoptedAccount({ options: given, hints, environment, services, frontend }, async (account) => {
    const prompt = frontend.openPrompt(account.interrupts.first);
    // `--yes` does not skip these questions.
    const ask = prompt && ((question: string) => askYesOrNo(prompt, question));
    const asked = {
      meant,
      service: options.service ?? null,
      ...files,
      acceptedLosses: options.acceptLoss,
      login: {
        user: options.user ?? null,
        reachedAt: options.reachedAt,
        confirmKeys: ask === null ? null : confirmKeys(account, ask),
      },
    } as const;
    const confirm = (question: string): Promise<boolean> =>
      confirmOnTerminal(question, { yes: options.yes === true, next: `${hints.again.text} --yes`, prompt });
    const adoption = { name, terraform: options.terraform ?? null, state, ask };
    let terraform: Parameters<typeof adopt>[1]['terraform'] = adoption.terraform;
    if (options.moveData === true) {
      const before = await surveyCluster(account, { ...asked, rootData: 'to-move' });
      const checked = await checkBeforeMove(account, adoption, before);
      await moveRootData(account, {
        name,
        survey: checked.survey,
        confirm,
        acceptedDowntime: options.acceptDowntime,
        acceptedLosses: options.acceptLoss,
      });
      // Reuses the user's answer to whether Terraform manages the instances, so that the adoption does not prompt again. The given
      // Terraform state is not checked again either, because it predates the new volumes.
      terraform = checked.terraform;
    }
    const request = {
      ...adoption,
      terraform,
      ...(options.moveData === true ? ({ state: null, dataMoved: true, stateBefore: state } as const) : {}),
      survey: () => surveyCluster(account, asked),
      confirm,
    };
    const show = options.json === true ? printJson : recordResult;
    const findings = await adopt(account, request).catch((error: unknown) => {
      if (error instanceof CommandStopped && error.result !== undefined) show(error.result);
      throw error;
    });
    show(findings);
  });
}

/**
 * The instances that the options select. Pure.
 * @throws {CommandFailed} (1) unless exactly one option is given.
 */
export function instanceSelection({
  instances,
  names,
  tag,
}: Pick<AdoptOptions, 'instances' | 'names' | 'tag'>): InstanceSelection {
  const list = (text: string): readonly string[] => [
    ...new Set(
      text
        .split(',')
        .map((one) => one.trim())
        .filter((one) => one !== ''),
    ),
  ];
  const [first, second] = [instances, names, tag].filter((one) => one !== undefined);
  if (first === undefined || second !== undefined)
    throw CommandFailed.ofInput('Select the instances with exactly one of --instances, --names or --tag.');
  if (tag !== undefined) {
    const [, key, value] = /^\s*([^=]+?)\s*=(.*)$/.exec(tag) ?? [];
    if (key === undefined || value === undefined)
      throw CommandFailed.ofInput(`--tag: ${tag} is not a tag like Role=database.`);
    return { by: 'tag', key, value: value.trim() };
  }
  const named = list(first);
  if (named.length === 0) throw CommandFailed.ofInput('The list of instances is empty.');
  if (instances === undefined) return { by: 'name', names: named };
  const wrong = named.find((id) => !/^i-[0-9a-z-]+$/.test(id));
  if (wrong === undefined) return { by: 'id', ids: named };
  throw CommandFailed.ofInput(`--instances: ${wrong} is not an instance id like i-0123456789abcdef0.`);
}

/**
 * Converts `--carry` and the `--yes-missing-*` flags into the options for inspecting the instances' files. Pure.
 * @throws {CommandFailed} (1) if a path of `--carry` is not absolute, or is the root directory.
 */
export function fileOptions({
  carry = [],
  yesMissingFiles,
  yesMissingPrograms,
}: Pick<AdoptOptions, 'carry' | 'yesMissingFiles' | 'yesMissingPrograms'>): {
  readonly files: 'given' | 'programs' | 'unknown';
  readonly carry: readonly string[];
} {
  const paths = carry.map((text) => {
    const path = posix.normalize(text).replace(/\/$/, '');
    if (/^\/\P{Cc}{1,900}$/u.test(path)) return path;
    throw CommandFailed.ofInput(`--carry: ${text} is not an absolute path like /etc/ssl/node.`);
  });
  const unlessGiven = yesMissingPrograms === true ? 'programs' : 'unknown';
  return { files: yesMissingFiles === true ? 'given' : unlessGiven, carry: [...new Set(paths)] };
}

async function readTerraformStateFile(path: string | undefined): Promise<TerraformInstances | null> {
  if (path === undefined) return null;
  try {
    return readTerraformState(await readTextFile(path, longestState));
  } catch (error) {
    const because = errorMessage(error);
    throw CommandFailed.ofInput(`--terraform-state: ${because}.`);
  }
}

function confirmKeys(
  { say }: Account,
  ask: (question: string) => Promise<boolean>,
): (lines: readonly string[]) => Promise<boolean> {
  return (lines) => {
    say(
      'These host keys are unknown. Compare them with ssh-keygen -lf /etc/ssh/ssh_host_*_key.pub on each machine:',
    );
    for (const line of lines) say(`    ${line}`);
    return ask('Do the fingerprints match?');
  };
}
