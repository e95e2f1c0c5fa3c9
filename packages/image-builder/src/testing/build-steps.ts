export { BuildLog } from '../build/log.js';
export { readPublisherKey } from '../definition/openpgp.js';
export { containerMachine } from '../docker/container-machine.js';
export type { Machine } from '../machine/machine.js';
export { prepareApt } from '../steps/apt.js';
export { wholeCleanScript } from '../steps/clean-script.js';
export { obtainAll } from '../steps/obtain-all.js';
export { provision } from '../steps/provision.js';
export { upload } from '../steps/upload.js';
