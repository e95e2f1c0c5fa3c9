import { z } from 'zod';
import type { Call, Change, Program, Queries, Scalar } from './description.js';
import { condition, durationUpTo, name, path, scalar, script, variable, words } from './values.js';

/** The maximum number of status calls in a description. They run in parallel, and OpenSSH allows only ten sessions per connection. */
const maxCalls = 8;

const url = z.string().regex(/^\/[!-~]*$/, 'must be a URL path that begins with / and has no spaces');

const query = z.strictObject({
  get: url.exactOptional().describe('Sends GET to this path of the API.'),
  status: z
    .array(z.int().min(200).max(599))
    .min(1)
    .exactOptional()
    .describe('Accepted HTTP statuses. Default: 200 to 299.'),
  program: name.exactOptional().describe('The entry of `programs` whose arguments come first.'),
  run: words
    .exactOptional()
    .describe("Runs these arguments as root on the member's machine, without a shell."),
  as: z
    .enum(['json', 'pairs', 'tabs', 'text'])
    .exactOptional()
    .describe(
      'The format of the answer; pairs are lines of key:value or key=value, tabs of key, tab and value. Default: json.',
    ),
  post: url.exactOptional().describe('Sends POST to this path of the API.'),
  json: z.json().exactOptional().describe('The body of the request.'),
  match: z
    .string()
    .min(1)
    .exactOptional()
    .describe('A regular expression with named groups. The answer is the list of its matches.'),
  input: z.string().exactOptional().describe("The command's standard input."),
  exit: z
    .array(
      z
        .int()
        .min(0)
        .max(123, 'must be below 124; higher codes mean a timeout, a signal or a missing program'),
    )
    .min(1)
    .exactOptional()
    .describe('Accepted exit codes. Default: 0.'),
});

/** The start of a command that several calls share. */
export const programSchema: z.ZodType<Program> = z
  .strictObject({
    run: words.exactOptional().describe('The first arguments.'),
    script: script.exactOptional().describe("A script that gets the call's arguments."),
    env: z.record(variable, scalar).exactOptional().describe('Environment variables.'),
  })
  .refine(({ run, script }) => (run ?? script) !== undefined, 'needs run or script');

const change = query.extend({
  put: url.exactOptional().describe('Sends PUT to this path of the API.'),
  delete: url.exactOptional().describe('Sends DELETE to this path of the API.'),
});

const when = condition.exactOptional().describe('The call goes only to members for which this holds.');
const routing = { shared: z.boolean().exactOptional().describe('Sends the call once, to any member.'), when };

/** A read-only call that may be shared, or limited to some members. */
export const routedQuery: z.ZodType<Call> = query.extend(routing);

/** Read-only calls by name. */
export const queries: z.ZodType<Queries> = z
  .record(name, routedQuery)
  .refine((calls) => Object.keys(calls).length <= maxCalls, `may have at most ${String(maxCalls)} calls`);

/** The read-only calls of one section. */
export const ownQueries: z.ZodExactOptional<z.ZodType<Queries>> = queries
  .exactOptional()
  .describe('Further read-only calls, sent only for this purpose.');

const timed = change.extend({
  ...routing,
  timeout: durationUpTo('24h').exactOptional().describe('How long the call is tried. Default: 1m.'),
});

type OptionalChanges = z.ZodExactOptional<z.ZodType<Readonly<Record<string, Change>>>>;

const undoable = timed.extend({ undo: change.exactOptional().describe('Reverts the call.') });

/** The calls after a node's start or after a run, by name. */
export const callsAfter: OptionalChanges = z.record(name, undoable).exactOptional();

/** The calls after a node has caught up, by name. */
export const callsAfterCatchUp: OptionalChanges = z
  .record(
    name,
    timed.extend({ optional: z.boolean().exactOptional().describe('The run continues if the call fails.') }),
  )
  .exactOptional();

/** The calls before a node's stop or before a run, by name. */
export const callsBefore: OptionalChanges = z
  .record(
    name,
    undoable.extend({
      save: query
        .extend({ value: path })
        .exactOptional()
        .describe('Reads the value of {saved} before the call. Its answer is called `answer`.'),
    }),
  )
  .exactOptional();

/** A read-only call. */
export const querySchema: z.ZodType<Call> = query;

/** A read-only call that may be limited to some members. */
export const conditionalQuery: z.ZodType<Call> = query.extend({ when });

/** A read-only call, with the path of a value in its answer. */
export const valueQuery: z.ZodType<Call & { readonly value?: string }> = query.extend({
  value: path.exactOptional(),
});

/** A command whose exit code is its answer. */
export const testCommand: z.ZodType<Call> = z.strictObject({ program: query.shape.program, run: words });

/** A call that may change the service. */
export const changeSchema: z.ZodType<Call> = change;

/** A change that may be limited to some members. */
export const conditionalChange: z.ZodType<Call> = change.extend({ when });

/** A change with a deadline of its own. */
export const timedChange: z.ZodType<Change> = timed;

/** A call that takes a snapshot, with the way to inspect it. */
export const snapshotCall: z.ZodType<Call & { readonly inspect: 'gzip' | readonly Scalar[] }> = change.extend(
  { inspect: z.union([z.literal('gzip'), words], 'must be gzip or a list of arguments') },
);

/** A condition, with the message and the values to show if it does not hold. */
export const check: z.ZodObject<
  { that: z.ZodString; otherwise: z.ZodString; show: z.ZodExactOptional<z.ZodString> },
  z.core.$strict
> = z.strictObject({ that: condition, otherwise: z.string().min(1), show: path.exactOptional() });
