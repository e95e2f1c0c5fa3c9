import type { Command } from '../command.js';
import { imageOption, unusedYesOption } from '../options.js';

/** The request of `check-image`. */
export interface CommandRequest {
  readonly image?: string;
  /** An existing snapshot of a data volume. */
  readonly snapshot?: string;
}

/** The command `check-image`. */
export const checkImageCommand: Command<CommandRequest> = {
  name: 'check-image',
  group: 'Inspect',
  summary: "test an image on an isolated instance with a copy of a node's data",
  example: { default: '--image ami-0123456789abcdef0' },
  clusters: ['adopted'],
  spellings: ['adopted'],
  options: [
    imageOption,
    { flags: '--snapshot <id>', says: 'use this snapshot of a data volume instead of taking one' },
    unusedYesOption,
  ],
  json: 'result',
  progress: 'events',
  admission: 'read',
  load: () => import('./run.js'),
};
