import { matches, type Rule } from './rule.js';

const programs =
  'awk|cat|chgrp|chmod|chown|cmp|cp|du|find|grep|head|install|jq|ln|mkdir|mv|rm|sed|tail|tee|touch';

/** The start of a command, so that a program after `as_USER` does not match. */
const commandStart = String.raw`(?<=(?:^|[|&;({!]|\b(?:then|else|do|if|until|while))\s*)`;

/** Further arguments of one command. */
const words = String.raw`(?:'[^']*'|[^'|&;)<>])*?`;

/** An argument that begins with a variable, whose name is captured. */
const operand = String.raw`"\$\{?([a-z_]+)(?::\?\})?`;

/**
 * Finds an image's script that opens a path as root, although it opens paths from the same variable as the service's user elsewhere. That
 * user can replace any file there by a link.
 */
export const serviceFolders: Rule = (files) =>
  files
    .filter(({ path }) => path.startsWith('images/') && !/\.(ts|json|md)$/.test(path))
    .flatMap((file) => {
      const asUser = new RegExp(
        `(?:\\bas_[a-z]+ (?:${programs})\\b${words}|\\bwrite_file) ${operand}[/"]`,
        'g',
      );
      const variables = [...new Set([...file.text.matchAll(asUser)].map(([, name]) => name))].join('|');
      if (variables === '') return [];
      // The folder itself is an entry of root's, so `install -d` may create it.
      const opening = `(?:[<>]\\s*|${commandStart}(?!install -d)(?:${programs})\\b${words} )`;
      const asRoot = new RegExp(String.raw`${opening}"\$\{?(?:${variables})\b`, 'g');
      return matches(
        file,
        asRoot,
        (found) => `root opens a file of the service's user, use run-as: ${found}`,
      );
    });
