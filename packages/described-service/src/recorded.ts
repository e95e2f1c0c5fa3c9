import { createReadStream } from 'node:fs';
import { isIP } from 'node:net';
import { text } from 'node:stream/consumers';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { type ClusterConnection, CommandFailed, type ScriptResult } from '@moult/service';
import { parse } from 'yaml';
import { z } from 'zod';
import { type Call, type Description, type Queries, sections } from './format/description.js';
import type { LoadedDescription } from './format/load.js';
import { nodeName } from './members/addresses.js';
import type { MemberTrace } from './members/query.js';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';

/** The size limit of a file of answers (bytes), far above that of all calls of a hundred members. */
const maxBytes = 128 * 2 ** 20;

const answersSchema: z.ZodType<RecordedAnswers> = z
  .record(z.string(), z.record(z.string(), z.unknown()))
  .refine((all) => Object.keys(all).length > 0 && Object.keys(all).every((key) => isIP(key) !== 0));

/** For each member's IP address, its answers by the names of their calls. A text is a call's raw output, and any other value its JSON. */
export type RecordedAnswers = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** The result of checking a description against recorded answers. */
export interface RecordedCheck {
  readonly traces: readonly MemberTrace[];
  /** The reasons why the cluster is not healthy. */
  readonly problems: readonly string[];
  readonly hasUnsafeSetting: boolean;
}

/**
 * Reads a YAML or JSON file of answers.
 * @throws {CommandFailed} (1) if it cannot be read or has another shape.
 */
export async function loadAnswers(path: string): Promise<RecordedAnswers> {
  let content: unknown;
  try {
    content = parse(await text(createReadStream(path, { end: maxBytes })), { prettyErrors: false });
  } catch (error) {
    throw CommandFailed.of('invalid-input', 1, `${path} cannot be read: ${errorMessage(error)}.`);
  }
  const { data } = answersSchema.safeParse(content);
  if (data !== undefined) return data;
  const shape = "must map each member's IP address to its answers, by the names of their calls";
  throw CommandFailed.of('invalid-input', 1, `${path} ${shape}.`);
}

/** Evaluates a description against recorded answers. It sends no request and runs no command. */
export async function checkRecorded(
  loaded: LoadedDescription,
  answers: RecordedAnswers,
): Promise<RecordedCheck> {
  const traces = new Map<string, MemberTrace>();
  const replayed = { ...loaded, description: toReplayed(loaded.description) };
  const service = describedService(replayed, (trace) => traces.set(trace.node, trace));
  const connection = connectToRecorded(answers, loaded.description.server.port);
  const health = await service.adoption?.health(connection);
  const driver = service.driver({ connection, rules: rulesOf(replayed), snapshots: '' });
  const { unsafe } = await driver.look(connection.nodes);
  return {
    traces: [...traces.values()],
    problems: health?.problems ?? [],
    hasUnsafeSetting: unsafe.length > 0,
  };
}

/** Replaces each read-only call by a command that only names it. `directories` is left out, because it needs a machine. */
function toReplayed(description: Description): Description {
  const replaceAll = (prefix: string, queries: Queries = {}): Queries =>
    Object.fromEntries(
      Object.entries(queries).map(([name, call]) => [name, toReplayedCall(`${prefix}${name}`, call)]),
    );
  const { ask, marker } = description;
  const own = sections.flatMap((key) => {
    const section = description[key];
    return section === undefined
      ? []
      : [[key, { ...section, ask: replaceAll(`${key}.`, section.ask) }] as const];
  });
  return {
    ...description,
    ...Object.fromEntries(own),
    ask: replaceAll('', ask),
    directories: [],
    ...(marker?.read && { marker: { ...marker, read: toReplayedCall('marker.read', marker.read) } }),
  };
}

function toReplayedCall(name: string, call: Call): Call {
  const { get: _get, post: _post, program: _program, input: _input, exit: _exit, ...rest } = call;
  return { ...rest, run: [rest.shared === true ? 'recorded for any member as' : 'recorded as', name] };
}

function connectToRecorded(answers: RecordedAnswers, port: number): ClusterConnection {
  const addresses = new Map(Object.keys(answers).map((address) => [nodeName(address), address]));
  const dial = (): Promise<never> => Promise.reject(new Error('recorded answers have no connection'));
  return {
    nodes: [...addresses.keys()],
    now: Date.now,
    forward: () => Promise.resolve(dial),
    secrets: () => Promise.resolve(new Map()),
    run: (node, script) =>
      Promise.resolve(replay(answers, addresses.get(node) ?? '', script.arguments ?? [])),
    adopted: {
      addresses,
      endpoint: (node) =>
        Promise.resolve({ address: { scheme: 'http', host: addresses.get(node) ?? '', port }, dial }),
    },
  };
}

/** Answers a call of {@link toReplayedCall}, or the lookup of a host name by the members' entries `host.name`. */
function replay(answers: RecordedAnswers, address: string, words: readonly string[]): ScriptResult {
  const [command = '', name = '', host] = words;
  const members = Object.entries(answers);
  if (command === 'getent')
    return { code: 0, stdout: members.find(([, own]) => own['host.name'] === host)?.[0] ?? '', stderr: '' };
  const sources = members.filter(([one]) => one === address || command.includes('any member'));
  // A call of a section may also be recorded under its plain name, if several sections have it.
  const found = [name, name.replace(/^\w+\./, '')]
    .flatMap((key) => sources.map(([, own]) => own[key]))
    .find((answer) => answer !== undefined);
  if (found === undefined) return { code: 1, stdout: '', stderr: 'the file has no such answer' };
  return { code: 0, stdout: typeof found === 'string' ? found : JSON.stringify(found), stderr: '' };
}
