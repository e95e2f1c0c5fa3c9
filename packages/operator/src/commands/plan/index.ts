import type { AdoptedOptions } from '../../adopted/managed-adopted.js';
import type { PlanBasis } from '../apply/saved-plan.js';
import type { PlanResult } from '../../rollout/plan.js';
import type { Command } from '../command.js';
import {
  acceptDowntimeOption,
  acceptLossOption,
  groupOptions,
  imageOption,
  rehearsalOption,
  serviceVersionOption,
} from '../options.js';
import type { PlanOptions } from '../apply/plan-and-apply.js';

/** The request of `plan`. */
export type CommandRequest = AdoptedOptions & PlanOptions;

/** A plan, and for a definition the inputs that `apply` compares. */
export type PlanWithBasis = PlanResult & { readonly basis?: PlanBasis };

/** The command `plan`. */
export const planCommand: Command<CommandRequest, PlanWithBasis> = {
  name: 'plan',
  group: 'Change',
  summary: 'show what apply would change',
  says: {
    default: 'show the planned changes, their order and the reasons; exit code 2 if there are any',
    defined: 'show what apply would change; exit code 2 if there are changes',
  },
  example: { defined: '--out plan.json', adopted: '--image ami-0123456789abcdef0' },
  clusters: ['provisioned', 'adopted'],
  options: [
    { flags: '--out <file>', says: 'save the plan for apply', spellings: ['defined'] },
    rehearsalOption,
    imageOption,
    ...groupOptions,
    serviceVersionOption,
    acceptLossOption,
    acceptDowntimeOption,
  ],
  json: 'document',
  scope: 'whole',
  definition: 'own',
  checks: 'required',
  admission: 'plan',
  load: () => import('./run.js'),
};
