import type { ParsedXml } from '../context.js';
import type { XmlNode } from '../protocol/answer.js';
import { leaf } from '../protocol/read-xml.js';

/**
 * Adds a stored description to moto's response. moto drops the descriptions of subnet reservations and of rules that refer to a group,
 * which would make Terraform recreate those resources.
 */
export function describedBy(
  descriptions: ReadonlyMap<string, string>,
  node: ParsedXml,
  idMember: string,
): XmlNode {
  const description = descriptions.get(leaf(node, idMember));
  return description === undefined || description === '' ? node : { ...node, description };
}
