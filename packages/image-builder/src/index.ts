export { BuildRefused, type RefusalKind } from './build-refused.js';
export { build } from './build.js';
export { buildDockerImage, type DockerImage } from './docker/build-docker-image.js';
export type { BuildEvent, Watch } from './build/events.js';
export type { BuildResult } from './build/result.js';
export type { BuildMode, BuildSettings } from './build/settings.js';
export { buildFeatureTags, tagKeys, tagRecord, tags as tagList } from './build/tags.js';
export { stepsAsWaits, Waits, type Wait } from './build/waits.js';
export { changeStatus, listImages, type CatalogueImage, type ImageQuery } from './catalogue/images.js';
export { imagesInUse } from './catalogue/images-in-use.js';
export type { OrphanSnapshot } from './catalogue/orphans.js';
export { decidePrune, prune, type Pruned, type PruneVerdict } from './catalogue/prune.js';
export { removeImage } from './catalogue/remove-image.js';
export { describeImage, shareImage, snapshotIds } from './catalogue/sharing.js';
export { directories as buildDirectories } from './cli/options.js';
export { watchFor } from './cli/watch-for.js';
export { mayBecome, parseStatus, type ImageStatus } from './build/status.js';
export { imageCommands, type ImageCommandContext } from './cli/image-commands.js';
export { onInterrupt } from './cli/interrupt.js';
export { terminal, type Terminal } from './cli/terminal.js';
export { defineImage, type ImageDefinition, type ImageDefinitionInput } from './definition/definition.js';
export { contentDigest, definitionDigest } from './definition/digest.js';
export { type Folders, recipeFolder } from './definition/folders.js';
export { checkDefinition, loadDefinition, type LoadedDefinition } from './definition/load.js';
export { scriptDefinition, type ScriptImage } from './definition/script-definition.js';
export { withServiceVersion } from './definition/service-version.js';
export type { LockedFile, SourceLock } from './definition/source-lock.js';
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
export { findMarked, type Leftover, type LeftoverKind, removeLeftover } from './steps/leftovers.js';
export { updatesRecord } from './steps/install-updates.js';
export { loginKey } from './steps/login-key.js';
export { judge, sweep } from './steps/sweep.js';
export type { ServiceImageRequest, ServiceImages } from './definition/service-images.js';
export { readableBy, readerAt } from './definition/line-endings.js';
