export { writeBundle } from './bundle/bundle.js';
export { bundleMoult } from './bundle/bundle-moult.js';
export { readCatalogue } from './catalogue/catalogue.js';
export {
  adoptingCommits,
  definingCommits,
  recordFixture,
  releasedCommits,
  root,
} from './released/baseline.js';
export { checkOut, type Checkout } from './released/checkout.js';
export { recordCloud, scrub } from './released/record-cloud.js';
export { createScratchWorkspace } from './workspace/scratch.js';
