import { quoted } from '@moult/aws';

/** A word of a command that is printed, as a shell reads it back. Every command that people are to paste is written with it. */
export function shellWord(text: string): string {
  if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(text)) return text;
  return /\p{Cc}/u.test(text) ? withControls(text) : quoted(text);
}

/** Control characters as bash, zsh and ksh read them: the command stays on its line, and pasting it presses no key. */
function withControls(text: string): string {
  const inside = text.replaceAll(/[\\'\p{Cc}]/gu, (one) =>
    one === '\n' ? '\\n' : /[\\']/.test(one) ? `\\${one}` : octal(one),
  );
  return `$'${inside}'`;
}

/** Each of its bytes with three digits, so that a digit behind it stays text. */
function octal(character: string): string {
  return [...Buffer.from(character)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
}
