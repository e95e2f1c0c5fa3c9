import { z } from 'zod';
import type { Context, ParsedXml } from '../context.js';
import { applyAndEnforce } from '../firewall/in-force.js';
import { entryCidr, requireFamily } from '../model/prefix-list-entry.js';
import { ApiError } from '../protocol/error.js';
import { ids, integer, list, name, text } from '../protocol/params.js';
import { flatten } from '../protocol/query.js';
import { leaf, members } from '../protocol/read-xml.js';
import { defineAction, type Action } from './action.js';

/**
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_ModifyManagedPrefixList.html
 * The instances' firewall rules are updated before the call returns.
 */
export const modifyManagedPrefixList: Action = defineAction({
  name: 'ModifyManagedPrefixList',
  params: {
    PrefixListId: ids.prefixList,
    CurrentVersion: integer(1, 1_000_000).optional(),
    PrefixListName: name().optional(),
    AddEntry: list(z.strictObject({ Cidr: entryCidr, Description: text(255).optional() }), 100),
    RemoveEntry: list(z.strictObject({ Cidr: entryCidr }), 100),
  },
  async run(context, params, call) {
    const prefixList = await findPrefixList(context, params.PrefixListId);
    const isVersioned = params.AddEntry !== undefined || params.RemoveEntry !== undefined;
    requireFamily(leaf(prefixList, 'addressFamily'), params.AddEntry);
    if (isVersioned) checkVersion(prefixList, params.CurrentVersion);
    return applyAndEnforce(context, () =>
      context.plane.ec2('ModifyManagedPrefixList', {
        ...flatten(call.params),
        // moto clears the name if the request has none.
        PrefixListName: params.PrefixListName ?? leaf(prefixList, 'prefixListName'),
      }),
    );
  },
});

/** Finds a prefix list. Missing and AWS-managed lists are refused here, because moto does not refuse them. */
async function findPrefixList({ plane }: Context, id: string): Promise<ParsedXml> {
  const answer = await plane.ec2('DescribeManagedPrefixLists', { 'PrefixListId.1': id });
  const [found] = members(answer, 'prefixListSet');
  if (found === undefined) {
    throw new ApiError('InvalidPrefixListID.NotFound', `The prefix list ID '${id}' does not exist`);
  }
  if (leaf(found, 'ownerId') === 'AWS') {
    throw new ApiError('OperationNotPermitted', `The prefix list '${id}' is managed by AWS.`);
  }
  return found;
}

/** Optimistic locking: a request that changes entries must name the list's current version. */
function checkVersion(prefixList: ParsedXml, given: number | undefined): void {
  if (given === undefined) {
    throw new ApiError('MissingParameter', 'The request must contain the parameter CurrentVersion');
  }
  const version = leaf(prefixList, 'version');
  if (version === String(given)) return;
  throw new ApiError(
    'PrefixListVersionMismatch',
    `The prefix list has the version ${version}, not ${given}.`,
  );
}
