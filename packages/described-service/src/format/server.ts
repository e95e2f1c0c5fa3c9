import type { ServerPattern } from '@moult/service';
import { z } from 'zod';
import type { Description } from './description.js';
import { port } from './values.js';

const server = z.strictObject({
  process: z
    .string()
    .regex(/^[\w.-]{1,15}$/, 'must be a process name of at most 15 characters')
    .describe('Part of the process name.'),
  openFile: z
    .string()
    .regex(/^[\w.*-][\w.*/-]*$/, 'must be a path relative to the data directory')
    .describe(
      'A file that the server keeps open, relative to its data directory; "." for its working directory.',
    ),
});

/** Validates the shape of an entry of `companions`. */
export const companionSchema: z.ZodType<ServerPattern> = server;

/** Validates the shape of the key `server`. */
export const serverSchema: z.ZodType<Description['server']> = server.extend({
  port: port.describe('The usual port of its API.'),
  otherPorts: z
    .array(port)
    .exactOptional()
    .describe('The ports of other roles. If omitted, all ports of the server are searched.'),
  files: z
    .array(z.string().regex(/^[\w./-]+$/, 'must be a path without spaces or wildcards'))
    .exactOptional()
    .describe(
      'Configuration to carry to new root volumes: absolute, or relative to a directory on the command line.',
    ),
});
