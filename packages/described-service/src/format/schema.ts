import { z } from 'zod';
import {
  callsAfter,
  callsAfterCatchUp,
  callsBefore,
  changeSchema,
  check,
  conditionalChange,
  conditionalQuery,
  ownQueries,
  programSchema,
  queries,
  querySchema,
  snapshotCall,
  testCommand,
  timedChange,
  valueQuery,
} from './calls.js';
import { creationSchema } from './creation.js';
import { type Description, proofs } from './description.js';
import { keyValueSchema } from './key-value.js';
import { overridesSchema } from './overrides.js';
import { removePeerSchema } from './peer-removal.js';
import { companionSchema, serverSchema } from './server.js';
import { condition, duration, durationUpTo, name, path, scalar, script, variable } from './values.js';
import { workloadSchema } from './workload.js';

const steps = z.array(
  z
    .string('must be a step such as "1.9 -> 1.10"')
    .regex(
      /^\d+\.\d+( *-> *\d+\.\d+|\+ *-> *older)$/,
      'must be a step such as "1.10 -> 1.9" or "1.9+ -> older"',
    ),
);

const upgrade = 'must be a step such as "1.9 -> 1.10", "1.9+ -> +2" or "1.9+ -> newer"';
const upgrades = z.array(z.string(upgrade).regex(/^\d+\.\d+\+? *-> *(\d+\.(\d+|x)|\+\d+|newer)$/, upgrade));

const checklist = z.strictObject({ ask: ownQueries, checks: z.array(check).min(1) });

const data = checklist.extend({
  summary: path.exactOptional().describe('A text with the totals.'),
  checks: z
    .array(
      check.extend({
        name: name.describe('Identifies the finding in JSON.'),
        unavailable: z
          .boolean()
          .exactOptional()
          .describe('A failure means that clients cannot use some data.'),
        perMember: z.boolean().exactOptional().describe('The check is made for each member, which it names.'),
      }),
    )
    .min(1)
    .refine(
      (checks) => new Set(['unchecked', ...checks.map((one) => one.name)]).size > checks.length,
      'need different names, none of which is "unchecked"',
    ),
});

const measure = z
  .strictObject({
    falls: path.exactOptional().describe('A number that falls while the member catches up.'),
    rises: path.exactOptional().describe('A number that rises while the member catches up.'),
    unit: z.string().min(1).describe('Follows the number in messages, such as "MiB to copy".'),
  })
  .refine((one) => 'falls' in one !== 'rises' in one, 'needs either falls or rises');

const progress = z.strictObject({ ask: ownQueries, measures: z.array(measure).min(1) });

const downtime = z
  .array(z.strictObject({ items: condition, because: z.string().min(1) }))
  .exactOptional()
  .describe('Lists data that is unavailable while the node is stopped. It must be accepted by name.');

/** Validates the shape of a description. `references.ts` checks how its parts refer to each other. */
export const descriptionSchema: z.ZodType<Description> = z.strictObject({
  server: serverSchema.describe('Finds the server, its unit and its data on a machine.'),
  companions: z
    .array(companionSchema)
    .max(4)
    .exactOptional()
    .describe('Other servers on the machine that stop and start with it.'),
  upgrades: upgrades
    .exactOptional()
    .describe('Allowed steps between release series. A newer patch release is always allowed.'),
  rollbacks: steps
    .exactOptional()
    .describe('Allowed steps back; "9.0 -> 9.0" allows an older patch release.'),
  electionTimeout: duration
    .exactOptional()
    .describe('How long a member may take to notice that its leader is gone.'),
  http: z
    .strictObject({
      headers: z
        .record(name, scalar)
        .exactOptional()
        .describe('Sent with every request. One whose secret is not set is left out.'),
      basic: z
        .strictObject({
          user: z.string().regex(/^[^:]+$/, 'must be a name without a colon'),
          password: z.string().min(1),
        })
        .exactOptional()
        .describe('The login for HTTP Basic authentication. It is left out if its secret is not set.'),
      tls: z
        .strictObject({ ca: variable, cert: variable, key: variable })
        .exactOptional()
        .describe("The environment variables with the paths of the operator's PEM files."),
    })
    .exactOptional()
    .describe('Settings of all HTTP calls.'),
  programs: z
    .record(name, programSchema)
    .exactOptional()
    .describe('Scripts, first arguments and environment variables that commands share.'),
  ask: queries.describe('Read-only calls, sent to every member. Paths begin with their names.'),
  version: path.describe('The version, such as 1.21.4.'),
  leader: path.exactOptional().describe("The leader's address, host name or URL."),
  roleNames: z
    .strictObject({ leader: name, follower: name })
    .exactOptional()
    .describe("The service's words for leader and follower in Moult's output."),
  voters: z.array(path).min(1).exactOptional().describe('The addresses of all voting members.'),
  nonVoters: z.array(path).exactOptional().describe('The addresses of the peers without a vote.'),
  position: path.exactOptional().describe('How much of the replicated log the member has applied.'),
  positionStep: z
    .int()
    .positive()
    .exactOptional()
    .describe('How many units of `position` count as one log entry. Default: 1.'),
  member: path.exactOptional().describe('An id that the member keeps with its data.'),
  same: path.exactOptional().describe('A value that is equal on all members of one cluster.'),
  healthy: z
    .array(
      z
        .union([condition, z.record(path, scalar)], 'must be an expression, or paths with their values')
        .refine((row) => Object.keys(row).length > 0, 'must have a condition'),
    )
    .min(1)
    .describe(
      'Rows, each an expression or paths with their values. A member is healthy if one whole row holds.',
    ),
  starting: condition
    .exactOptional()
    .describe('Holds while a member cannot serve yet. It gets no further calls.'),
  noQuorum: z
    .array(z.string().min(1))
    .exactOptional()
    .describe('Texts in the answers or errors of a member without a quorum.'),
  requires: z
    .array(
      z.strictObject({
        value: path,
        is: scalar,
        because: z.string().min(1),
        endangers: z
          .enum(['replacement', 'return'])
          .exactOptional()
          .describe('With replacement, it does not refuse restarts; with return, not the strategy group.'),
      }),
    )
    .exactOptional()
    .describe('Settings without which no member is stopped.'),
  needs: z
    .array(
      z.strictObject({
        name: z.string().min(1).describe('Names an item in messages, such as "audit file".'),
        list: querySchema.describe('Sent to the leader. Its answer is called `list`.'),
        items: z.array(path).min(1).describe('The items in the answer, such as list.data.*.path.'),
        test: testCommand.describe('Exits with 0 if the node has {item}, and with 1 if not.'),
      }),
    )
    .exactOptional()
    .describe('Things that the data needs from the image, tested on every new node.'),
  handOver: changeSchema
    .exactOptional()
    .describe('Sent to the leader to transfer leadership. Without it, the leader is stopped last.'),
  removePeer: removePeerSchema.exactOptional().describe('How to remove a member, for the strategy group.'),
  marker: z
    .strictObject({
      write: conditionalChange,
      read: valueQuery.exactOptional(),
    })
    .exactOptional()
    .describe("Writes {marker}, which also measures downtime, and reads it from a member's own data."),
  snapshot: snapshotCall
    .exactOptional()
    .describe('Takes a snapshot on the leader before each node. Without it there are only EBS snapshots.'),
  unproved: z
    .array(z.enum(proofs))
    .exactOptional()
    .describe('Which of `marker`, `member` and `same` the service cannot provide.'),
  cautions: z.array(z.string().min(1)).exactOptional().describe('Printed in every plan and report.'),
  timeout: durationUpTo('2m').exactOptional().describe('The deadline of a status call. Default: 4s.'),
  members: z
    .array(path)
    .min(1)
    .exactOptional()
    .describe('Without a leader: the addresses or ids of the members that are up.'),
  roles: z
    .record(name, condition)
    .exactOptional()
    .describe('In the order of an upgrade. A node has the first role whose condition holds.'),
  safeToStop: checklist
    .extend({
      downtime,
      fromPeer: checklist.exactOptional().describe('Checked on a healthy member if the node keeps crashing.'),
    })
    .exactOptional()
    .describe('Must hold for a node right before it is stopped.'),
  caughtUp: checklist.exactOptional().describe('Must hold for a replaced node before the run continues.'),
  progress: progress.exactOptional().describe('Extends the deadlines while a returning member catches up.'),
  data: data.exactOptional().describe('What `status` reports about the data. It blocks nothing.'),
  restartTime: durationUpTo('24h')
    .exactOptional()
    .describe("How long a member usually takes to stop, start and rejoin, for a plan's estimate."),
  safeToUpgrade: checklist
    .extend({ checks: z.array(check.extend({ steps: upgrades.min(1) })).min(1) })
    .exactOptional()
    .describe('Must hold at planning for each member that would take one of the `steps`.'),
  directories: z
    .array(path)
    .min(2)
    .exactOptional()
    .describe('Data directories that must be equal or on one data volume.'),
  beforeRun: callsBefore.describe('Calls before the first node, which are undone at the end.'),
  beforeStop: callsBefore.describe('Calls before a node is stopped, which are undone after its start.'),
  afterStart: callsAfter.describe('Calls after a node has started, before its health is checked.'),
  afterCatchUp: callsAfterCatchUp.describe('Calls after a node has passed its health checks.'),
  afterRun: callsAfter.describe('Calls after the last node.'),
  finalize: z
    .strictObject({
      ask: ownQueries,
      done: condition.describe('Holds once the running version is finalized.'),
      levels: z
        .record(z.string().min(1), path)
        .exactOptional()
        .describe('For each feature, the oldest release series that supports its level, or "" if all do.'),
      call: timedChange,
      refusalExitCode: z
        .int()
        .min(1)
        .max(123)
        .exactOptional()
        .describe('The exit code with which the command refuses, having changed nothing.'),
      change: z.string().min(1).describe('Completes the message "finalizing will".'),
    })
    .exactOptional()
    .describe('The change that `finalize` makes, which rules out a rollback.'),
  onlyCopies: z
    .strictObject({
      name: z.string().min(1).describe('Names an item in messages, such as "topic".'),
      list: conditionalQuery.describe('Sent to another member. Its answer is called `answer`.'),
      items: condition.describe('A list of names, or of maps with `name` and `detail`.'),
    })
    .exactOptional()
    .describe('Lists the data that only the node of a rebuild has. Its loss must be accepted by name.'),
  overrides: overridesSchema
    .exactOptional()
    .describe(
      'The ways to reconfigure the running service. `status` and `plan` warn of values that override the definition.',
    ),
  create: creationSchema.exactOptional().describe('How to build its image and create its clusters.'),
  workload: workloadSchema.exactOptional().describe('How a rehearsal writes keys and reads them back.'),
  keyValue: keyValueSchema.exactOptional().describe('The requests of --verify-writes.'),
});

/** The JSON Schema of description files, for editors. */
export function descriptionJsonSchema(): object {
  const schema = z.toJSONSchema(descriptionSchema, {
    target: 'draft-7',
    override: ({ zodSchema, jsonSchema }) => {
      if (zodSchema !== script) return;
      delete jsonSchema.type;
      jsonSchema.anyOf = [
        { type: 'string' },
        {
          type: 'object',
          properties: { file: { type: ['string', 'array'], items: { type: 'string' } } },
          required: ['file'],
        },
      ];
    },
  });
  return { title: 'Moult service description', ...schema };
}
