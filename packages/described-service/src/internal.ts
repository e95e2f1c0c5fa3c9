export type { DescriptionFile } from './files.js';
export { inlineDescription, type LoadedDescription } from './format/load.js';
export { descriptionJsonSchema } from './format/schema.js';
export { explainMember, explainUnusedRows } from './members/explain.js';
export type { MemberTrace } from './members/query.js';
export { checkRecorded, loadAnswers } from './recorded.js';
export { checkScriptSyntax } from './script-syntax.js';
