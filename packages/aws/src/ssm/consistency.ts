import {
  DeleteParametersCommand,
  GetParametersCommand,
  type Parameter,
  PutParameterCommand,
  type PutParameterCommandInput,
  type SSMClient,
} from '@aws-sdk/client-ssm';
import { poll, type PollResult } from '../wait/poll.js';

/** The result of a write: the lowest version that a read may return, or `deleted`. */
type Written = number | 'deleted';

/** The time limit (ms) for a write to become readable. AWS asks for as long between deleting a parameter and creating it again. */
const visibleMs = 30_000;

/** For this long (ms) after one server has returned a write, another may still miss it. */
const spreadMs = 5000;

/** The recent writes of each client by parameter name, each with the time until which a read must show it. */
const recentWrites = new WeakMap<
  SSMClient,
  Map<string, { readonly written: Written; readonly until: number }>
>();

/**
 * Writes a parameter, and waits until it can be read, also if it existed already. Parameter Store is eventually consistent
 * (https://github.com/aws/aws-sdk-js/issues/3586). Safety rule: no node is started, and nothing is decided, on a secret's earlier state.
 */
export async function putParameter(
  ssm: SSMClient,
  input: PutParameterCommandInput & { readonly Name: string },
): Promise<'written' | 'exists'> {
  const answer = await ssm.send(new PutParameterCommand(input)).catch((error: unknown) => {
    if (error instanceof Error && error.name === 'ParameterAlreadyExists') return 'exists' as const;
    throw error;
  });
  const version = answer === 'exists' ? 1 : answer.Version;
  if (version !== undefined) await awaitVisible(ssm, [input.Name], version);
  return answer === 'exists' ? answer : 'written';
}

/** Deletes at most ten parameters, and waits until reads no longer return them. Missing ones are not an error. */
export async function deleteParameters(ssm: SSMClient, Names: string[]): Promise<void> {
  const { DeletedParameters = [] } = await ssm.send(new DeleteParametersCommand({ Names }));
  if (DeletedParameters.length > 0) await awaitVisible(ssm, DeletedParameters, 'deleted');
}

/** Repeats a read while it misses a recent write of this client. `covers` tells which names the read would return if they existed. */
export function readOwnWrites(
  ssm: SSMClient,
  covers: (name: string) => boolean,
  read: () => Promise<readonly Parameter[]>,
): Promise<readonly Parameter[]> {
  return waitUntilVisible(async () => {
    const due = [...(recentWrites.get(ssm) ?? [])].filter(
      ([name, { until }]) => covers(name) && until > performance.now(),
    );
    const found = await read();
    return judge(
      found,
      due.flatMap(([name, { written }]) => (shows(found, name, written) ? [] : [name])),
    );
  });
}

async function awaitVisible(ssm: SSMClient, Names: string[], written: Written): Promise<void> {
  await waitUntilVisible(async () => {
    const { Parameters = [] } = await ssm.send(new GetParametersCommand({ Names, WithDecryption: false }));
    return judge(
      Parameters,
      Names.filter((name) => !shows(Parameters, name, written)),
    );
  }).catch((error: unknown) => {
    // The write has succeeded, even if the caller's policy does not allow reading it back.
    if (!(error instanceof Error && error.name === 'AccessDeniedException')) throw error;
  });
  const writes = new Map(
    [...(recentWrites.get(ssm) ?? [])].filter(([, { until }]) => until > performance.now()),
  );
  for (const name of Names) writes.set(name, { written, until: performance.now() + spreadMs });
  recentWrites.set(ssm, writes);
}

function shows(found: readonly Parameter[], name: string, written: Written): boolean {
  const parameter = found.find(({ Name }) => Name === name);
  if (written === 'deleted') return parameter === undefined;
  return parameter !== undefined && (parameter.Version ?? written) >= written;
}

function judge<T>(value: T, stale: readonly string[]): PollResult<T> {
  return stale.length === 0
    ? { kind: 'done', value }
    : { kind: 'not-yet', because: `an earlier state of ${stale.join(', ')}` };
}

/** Errors are final, because the client has already retried them. */
function waitUntilVisible<T>(attempt: () => Promise<PollResult<T>>): Promise<T> {
  return poll(attempt, {
    what: 'Parameter Store to show a change',
    everyMs: 100,
    deadlineMs: visibleMs,
    isFatal: () => true,
  });
}
