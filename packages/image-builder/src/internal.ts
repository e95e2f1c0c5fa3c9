export type { RefusalKind } from './build-refused.js';
export { buildDockerImage } from './docker/build-docker-image.js';
export type { BuildEvent } from './build/events.js';
export type { BuildResult } from './build/result.js';
export type { BuildSettings } from './build/settings.js';
export { buildFeatureTags, tagKeys, tagRecord, tags as tagList } from './build/tags.js';
export { stepsAsWaits, Waits, type Wait } from './build/waits.js';
export { type CatalogueImage, changeStatus, countsFrom, listImages } from './catalogue/images.js';
export { listImagesInUse, listTemplateImages, type TemplateImages } from './catalogue/images-in-use.js';
export type { ImageStanding, ProjectStandings } from './catalogue/prune.js';
export { removeImage } from './catalogue/remove-image.js';
export { describeImage, shareImage, snapshotIds } from './catalogue/sharing.js';
export { directories as buildDirectories } from './cli/options.js';
export { watchFor } from './cli/watch-for.js';
export type { ImageStatus } from './build/status.js';
export { onInterrupt } from './cli/interrupt.js';
export { terminal } from './cli/terminal.js';
export type { ImageDefinition } from './definition/definition.js';
export { definitionDigest } from './definition/digest.js';
export { type Folders, recipeFolder } from './definition/folders.js';
export { checkDefinition, type LoadedDefinition, type SourceKeys } from './definition/load.js';
export { createScriptDefinition } from './definition/script-definition.js';
export { withServiceVersion } from './definition/service-version.js';
export type {
  ArchivePackage,
  CondaBuild,
  FileSignature,
  PublishedRelease,
  Source,
  SourceVariant,
} from './definition/source.js';
export { spelledOut, terminalLine } from './machine/terminal-line.js';
export { originOf } from './sources/describe.js';
export { findMarked, removeLeftover } from './steps/leftovers.js';
export { updatesRecord } from './steps/install-updates.js';
export { loginKey } from './steps/login-key.js';
export type { ServiceImageRequest } from './definition/service-images.js';
export { readableBy, readerAt } from './definition/line-endings.js';
