import { type Content, html, type Markup } from '../markup.js';

/** A section of the page, listed in the table of contents. */
export interface Section {
  readonly id: string;
  readonly title: string;
  readonly content: Content;
}

/** A section with its heading. */
export function section({ id, title, content }: Section): Markup {
  return html`<section aria-labelledby="${id}">
    <h2 id="${id}">${title}</h2>
    ${content}
  </section> `;
}

/** The table of contents, which is first in the tab order after the verdict. */
export function contents(sections: readonly Section[]): Markup {
  return html`<nav aria-label="Contents">
    <ul>
      ${sections.map(({ id, title }) => html`<li><a href="#${id}">${title}</a></li>`)}
    </ul>
  </nav> `;
}
