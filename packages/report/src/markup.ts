/** Text that is already markup. Any other value is escaped when it is inserted. */
export interface Markup {
  readonly markup: string;
}

/** A value in a template. Null and empty lists produce no output. */
export type Content = Markup | string | number | null | readonly Content[];

/**
 * A template tag for HTML or SVG that escapes every value except {@link Markup}, so that external text such as a node name or an error
 * cannot inject markup.
 */
export function html(strings: TemplateStringsArray, ...values: readonly Content[]): Markup {
  let text = strings[0] ?? '';
  values.forEach((value, index) => {
    text += textOf(value) + (strings[index + 1] ?? '');
  });
  return { markup: text };
}

/** Marks trusted text as markup, such as Moult's style sheet or a numeric SVG path. */
export function verbatim(markup: string): Markup {
  return { markup };
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

function textOf(value: Content): string {
  if (value === null) return '';
  if (typeof value === 'number') return String(value);
  if (typeof value === 'string') return escaped(value);
  return 'markup' in value ? value.markup : value.map(textOf).join('');
}

function escaped(text: string): string {
  return withoutControls(text).replace(/[&<>"']/g, (one) => entities[one] ?? one);
}

/** Replaces control characters, such as terminal colours in an error, which are invalid in HTML. */
function withoutControls(text: string): string {
  return text.replace(/\p{Cc}/gu, (one) => (one === '\n' || one === '\t' ? one : '\u{fffd}'));
}
