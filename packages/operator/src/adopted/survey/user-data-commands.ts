import { userDataText } from './user-data-text.js';

/**
 * User data with every command on a line of its own, as a shell would be given it: cloud-init takes commands as lists, and whoever writes a
 * configuration with a program has texts with `\n` in them. What is neither stays as it is. Pure.
 */
export function commandLines(text: string): string {
  const document = /^\s*(?:#cloud-config\s+)?(\{[^]*\})\s*$/.exec(text)?.[1];
  const parsed = document === undefined ? undefined : parse(document);
  if (parsed !== undefined) return linesOf(parsed).join('\n');
  return blockListsJoined(text.replaceAll(/^\{.*\}\s*$/gm, documentLines))
    .split('\n')
    .map((line) => flowListJoined(unquoted(line)))
    .join('\n');
}

/** One of several parts may be a document of its own. */
function documentLines(line: string): string {
  const parsed = parse(line);
  return parsed === undefined ? line : linesOf(parsed).join('\n');
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** A file that is written in base64: no word is as long. */
const encoded = /^[A-Za-z0-9+/]{40,}={0,2}$/;

/** Texts as they are, a list of words as one command, and everything else as `name: value`. The names of tools are those of packages too. */
function linesOf(value: unknown, name = ''): readonly string[] {
  if (name === 'packages') return [];
  if (typeof value === 'string')
    return [encoded.test(value) ? userDataText(Buffer.from(value, 'base64')) : value];
  if (Array.isArray(value)) {
    const isCommand = value.every((one) => typeof one === 'string') && !/\s/.test(String(value[0]));
    return isCommand ? [value.join(' ')] : value.flatMap((one: unknown) => linesOf(one));
  }
  if (value === null || typeof value !== 'object') return [`${name}: ${String(value)}`];
  return Object.entries(value).flatMap(([key, one]) => linesOf(one, key));
}

/** `- - mkfs.ext4`, with its arguments on the lines below. */
function blockListsJoined(text: string): string {
  return text.replaceAll(/^([ ]*)- - .*(?:\n\1 {2}- .*)+/gm, (list) => {
    const words = list
      .split('\n')
      .map((line) => line.replace(/^[ ]*(?:- )+/, '').replaceAll(/^["']|["']$/g, ''));
    return `- ${words.join(' ')}`;
  });
}

/** `- ["mkfs.ext4", "/dev/xvdf"]` */
function flowListJoined(line: string): string {
  const [, before = '', list] = /^(\s*(?:- )?)\[(.*)\]\s*$/.exec(line) ?? [];
  return list === undefined ? line : before + list.replaceAll(/["',[\]\s]+/g, ' ').trim();
}

/** `content: "#!/bin/sh\nmkfs.ext4 /dev/xvdf\n"` */
function unquoted(line: string): string {
  const [, quoted] = /^\s*(?:- )?(?:["']?[\w-]+["']?:\s*)?(".*\\n.*")\s*$/.exec(line) ?? [];
  const value = quoted === undefined ? undefined : parse(quoted);
  return typeof value === 'string' ? value : line;
}
