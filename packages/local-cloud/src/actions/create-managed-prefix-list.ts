import { z } from 'zod';
import { entryCidr, requireFamily } from '../model/prefix-list-entry.js';
import { tagsFor, tagSpecifications } from '../model/tag-params.js';
import { integer, list, name, oneOf, text } from '../protocol/params.js';
import { flatten } from '../protocol/query.js';
import { defineAction, type Action } from './action.js';

/**
 * Validates the CIDR blocks, because moto accepts any text and the entries end up in firewall rules.
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CreateManagedPrefixList.html
 */
export const createManagedPrefixList: Action = defineAction({
  name: 'CreateManagedPrefixList',
  params: {
    PrefixListName: name(),
    MaxEntries: integer(1, 1000),
    AddressFamily: oneOf('IPv4', 'IPv6'),
    Entry: list(z.strictObject({ Cidr: entryCidr, Description: text(255).optional() }), 100),
    TagSpecification: tagSpecifications,
    ClientToken: text(255).optional(),
  },
  check: (_context, params) => {
    tagsFor(params.TagSpecification, ['prefix-list']);
    requireFamily(params.AddressFamily, params.Entry);
  },
  run: ({ plane, tokens }, _params, call) =>
    tokens.once('CreateManagedPrefixList', call.params, () =>
      plane.ec2('CreateManagedPrefixList', flatten(call.params)),
    ),
});
