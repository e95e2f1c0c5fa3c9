import type { Context } from '../context.js';
import type { Tags } from '../model/store.js';
import { leaf, members } from '../protocol/read-xml.js';

/** Reads the current tags of the resources that an EC2 call names, by id. Listings are skipped, because IAM does not limit them by resource. */
export async function readResourceTags(
  { store, plane }: Context,
  { action, parameters }: { readonly action: string; readonly parameters: Readonly<Record<string, string>> },
): Promise<Record<string, Tags>> {
  if (/^Describe(?!.*Attribute$)/.test(action)) return {};
  const ids = Object.values(parameters).filter((value) => /^[a-z]+-[0-9a-f]{8,17}$/.test(value));
  const tags = Object.fromEntries(ids.map((id) => [id, store.tags.get(id) ?? {}]));
  const inMoto = ids.filter((id) => store.tags.get(id) === undefined);
  if (inMoto.length === 0) return tags;
  const values = Object.fromEntries(inMoto.map((id, at) => [`Filter.1.Value.${at + 1}`, id]));
  const answer = await plane.ec2('DescribeTags', { 'Filter.1.Name': 'resource-id', ...values });
  for (const tag of members(answer, 'tagSet')) {
    const id = leaf(tag, 'resourceId');
    tags[id] = { ...tags[id], [leaf(tag, 'key')]: leaf(tag, 'value') };
  }
  return tags;
}
