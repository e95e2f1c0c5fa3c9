export { Application } from './application.js';
export { createBuildSubnet } from './bakery.js';
export { scripts } from './built-in.js';
export { ClientMachine } from './client-machine.js';
export type { Moment } from './end-at.js';
export { testFrozenRelease } from './frozen-release.js';
export { killsAround } from './kills-around.js';
export { Laboratory } from './laboratory.js';
export { takeBlock } from './own-block.js';
export { listAuthorizations } from './permissions/authorizations.js';
export { listDenials } from './permissions/denials.js';
export { PermissionAudit } from './permissions/permission-audit.js';
export { phrases, phraseSources } from './phrases.js';
export { imageBuilder, imageStore } from './places.js';
export {
  askPostgres,
  convertData,
  reinitializeCluster,
  findPostgresPrimary,
  postgresSettings,
  observePostgres,
  writeToPostgres,
} from './postgres.js';
export { type ExpectedHalt, expectHalt, expectReason, expectReasons } from './reasons.js';
export { settingsWith } from './settings.js';
export { buildEndVariables, type Child, type CommandEnd } from './run-command.js';
