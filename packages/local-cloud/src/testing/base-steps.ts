export { ensureBaseImage } from '../machines/base-image.js';
export { bootstrap } from '../machines/bootstrap.js';
export { openEngine } from '../machines/engine.js';
export { createInstallScript } from '../machines/root-filesystem.js';
