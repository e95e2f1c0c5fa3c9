import { matches, type Rule } from './rule.js';

/**
 * Finds units whose commands with the prefix `+` would run as root with the home of the unit's user. That user could gain root with a
 * `.curlrc`, which may name any file to write.
 */
export const rootCommands: Rule = (files) =>
  files
    .filter(({ path, text }) => path.endsWith('.service') && /^User=/m.test(text))
    .filter(({ text }) => text.match(/\bHOME=\S*/g)?.at(-1) !== 'HOME=/nonexistent')
    .flatMap((file) =>
      matches(file, /^Exec\w+=-?\+/g, () => 'runs as root, so the unit needs Environment=HOME=/nonexistent'),
    );
