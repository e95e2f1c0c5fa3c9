import type { Xml, XmlNode } from './answer.js';

/** Serializes an element's children to XML in order. Undefined ones are omitted, and an array repeats its element. */
export function xmlText(node: XmlNode): string {
  let text = '';
  for (const [name, value] of Object.entries(node)) text += element(name, value);
  return text;
}

function element(name: string, value: Xml): string {
  if (value === undefined) return '';
  if (typeof value !== 'object') return `<${name}>${escapeXml(String(value))}</${name}>`;
  if (isList(value)) return value.map((member) => element(name, member)).join('');
  const inner = xmlText(value);
  return inner === '' ? `<${name}/>` : `<${name}>${inner}</${name}>`;
}

function isList(value: Xml): value is readonly (XmlNode | string)[] {
  return Array.isArray(value);
}

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '\r': '&#13;' };

/** Escapes markup, and drops the control characters that XML 1.0 cannot represent. */
function escapeXml(text: string): string {
  return text
    // oxlint-disable-next-line no-control-regex -- exactly the characters that XML 1.0 forbids
    .replaceAll(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, '')
    .replaceAll(/[&<>\r]/g, (character) => entities[character] ?? '');
}
