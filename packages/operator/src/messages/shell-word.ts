import { quoted } from '@moult/aws/internal';

/** Quotes one word for a shell. Use it in every printed command that users may paste. */
export function shellWord(text: string): string {
  if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(text)) return text;
  return /\p{Cc}/u.test(text) ? withControls(text) : quoted(text);
}

/** Escapes control characters for bash, zsh and ksh, so that the command stays on one line and is safe to paste. */
function withControls(text: string): string {
  const inside = text.replaceAll(/[\\'\p{Cc}]/gu, (one) =>
    one === '\n' ? '\\n' : /[\\']/.test(one) ? `\\${one}` : octal(one),
  );
  return `$'${inside}'`;
}

/** Escapes a character as octal bytes, with three digits each, so that a following digit is not part of the escape. */
function octal(character: string): string {
  return [...Buffer.from(character)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
}
