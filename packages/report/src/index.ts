export { reportOf } from './build/report-of.js';
export { parseReport } from './model/parse.js';
export { renderHtml } from './page/render-html.js';
export { diffReports } from './diff/diff.js';
