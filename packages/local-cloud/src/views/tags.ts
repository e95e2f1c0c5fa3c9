import type { ParsedXml } from '../context.js';
import type { Tags } from '../model/store.js';
import { items, type XmlNode } from '../protocol/answer.js';
import { leaf, members } from '../protocol/read-xml.js';

/** Renders tags as a `tagSet` element. */
export function tagSet(tags: Tags): XmlNode {
  return items(Object.entries(tags).map(([key, value]) => ({ key, value })));
}

/** Parses the `tagSet` of a resource in a moto response. */
export function tagsIn(node: ParsedXml): Tags {
  return Object.fromEntries(members(node, 'tagSet').map((tag) => [leaf(tag, 'key'), leaf(tag, 'value')]));
}
