import {
  aboutToSend,
  type CallOptions,
  httpTransport,
  MemberUnreadable,
  textOf,
  withinDeadline,
} from '@moult/member-probe';
import { type MemberRequest, type TransportAnswer, watchDownload } from '@moult/member-probe/internal';
import type { ClusterConnection, MemberEndpoint } from '@moult/service';
import { nameSecrets } from '../create/secret-names.js';
import type { Call, Description, Scalar } from '../format/description.js';
import { fill, secretPrefix } from '../format/placeholders.js';
import { CallRefused, parseAnswer } from './answer.js';
import { buildCommand, type Command } from './command.js';
import { findEndpoint, listAddresses } from './endpoint.js';

/** The limits of one request or command, and the values of the placeholders that only it uses. */
export interface CallInput extends CallOptions {
  readonly values?: Readonly<Record<string, string>>;
  /** Replaces a whole `{saved}` in a JSON body, so that it keeps its type. */
  readonly saved?: Scalar | null;
  /** Makes a command wait for earlier ones on its machine, which a killed run may have left running. */
  readonly isExclusive?: true;
}

const defaultDeadlineMs = 10_000;

/** The size limit of a command's output, because the SSH connection keeps only the last 64 KiB. */
const maxOutputBytes = 64 * 1024;

/** Sends the requests and commands of a YAML service description to one member. Its errors contain no secret. */
export class DescribedMember {
  readonly node: string;
  /** Whether Moult created its cluster. */
  readonly isCreated: boolean;
  /** Whether its commands know its systemd unit. */
  readonly hasUnit: boolean;
  /** The values of the placeholders that every call has. */
  readonly values: ReadonlyMap<string, string>;
  readonly #description: Description;
  readonly #connection: ClusterConnection;
  readonly #endpoint: MemberEndpoint;
  readonly #secrets: ReadonlyMap<string, string>;

  private constructor(
    description: Description,
    connection: ClusterConnection,
    found: {
      readonly node: string;
      readonly endpoint: MemberEndpoint;
      readonly secrets: ReadonlyMap<string, string>;
    },
  ) {
    const { host, port } = found.endpoint.address;
    this.node = found.node;
    this.isCreated = connection.adopted === undefined;
    this.hasUnit = this.isCreated || connection.adopted?.units?.has(found.node) === true;
    this.values = new Map(
      Object.entries({
        address: listAddresses(connection).get(found.node) ?? host,
        host,
        port: String(port),
      }),
    );
    this.#description = description;
    this.#connection = connection;
    this.#endpoint = found.endpoint;
    const secrets = this.isCreated ? nameSecrets(description.create ?? {}, found.secrets) : found.secrets;
    this.#secrets = new Map([...secrets].map(([name, value]) => [`${secretPrefix}${name}`, value]));
  }

  /** Creates a client for a node's member. Rejects if its instance is unreachable. */
  static async open(
    description: Description,
    connection: ClusterConnection,
    node: string,
  ): Promise<DescribedMember> {
    const [endpoint, secrets] = await Promise.all([
      findEndpoint(description, connection, node),
      connection.secrets(),
    ]);
    return new DescribedMember(description, connection, { node, endpoint, secrets });
  }

  /** Sends a call and parses its answer. */
  async ask(call: Call, input: CallInput = {}): Promise<unknown> {
    return parseAnswer(call, await this.send(call, input), this.#asked(call));
  }

  /** Sends a call and returns its answer as text. */
  async send(call: Call, input: CallInput = {}): Promise<string> {
    if (call.run === undefined)
      return this.request(call, input, (answer) => textOf(answer, this.#asked(call)));
    const { deadlineMs = defaultDeadlineMs } = input;
    return withinDeadline(this.#asked(call), { ...input, deadlineMs }, () =>
      this.#run(call, input, deadlineMs),
    );
  }

  /** Sends an HTTP call and passes an accepted response to `read`, all within the deadline. Redirects are not followed. */
  request<Result>(
    call: Call,
    input: CallInput,
    read: (answer: TransportAnswer) => Promise<Result>,
  ): Promise<Result> {
    const asked = this.#asked(call);
    const values = this.#valuesOf(input);
    const { address, dial, tls = {} } = this.#endpoint;
    const { method, path } = requestOf(call);
    const body = jsonBody(call, values, input.saved);
    const credentials = this.#encodeBasicLogin();
    const headers = {
      ...(body === null ? {} : { 'content-type': 'application/json' }),
      ...this.#withSecrets(this.#description.http?.headers),
      ...(credentials !== undefined && { authorization: `Basic ${credentials}` }),
    };
    return withinDeadline(asked, { deadlineMs: defaultDeadlineMs, ...input }, async (signal, restart) => {
      aboutToSend(input);
      const request = { method, path: fill(path, values, encodeURIComponent) ?? path, headers, body, signal };
      const answer = await httpTransport(address, { dial, tls }).request(request);
      const { status } = answer;
      if (call.status?.includes(status) ?? (status >= 200 && status < 300))
        return read(watchDownload(answer, input, restart));
      throw new CallRefused(asked, this.redact(await textOf(answer, asked)), { status });
    });
  }

  /** The arguments of a command, with their placeholders filled in. */
  words(run: readonly Scalar[], input: CallInput): readonly string[] {
    return run.map((word) => fill(String(word), this.#valuesOf(input)) ?? String(word));
  }

  /** Hides the secrets in a text that will be shown, also in their JSON spelling and as a Basic login. */
  redact(text: string): string {
    // The encoded login comes first, because replacing a short secret inside it would leave the rest readable.
    return [this.#encodeBasicLogin() ?? '', ...this.#secrets.values()]
      .flatMap((secret) => (secret === '' ? [] : [secret, JSON.stringify(secret).slice(1, -1)]))
      .reduce((shown, secret) => shown.replaceAll(secret, '[secret]'), text);
  }

  async #run(call: Call, input: CallInput, deadlineMs: number): Promise<string> {
    const { run } = this.#connection;
    const asked = this.#asked(call);
    if (run === undefined) throw new MemberUnreadable(asked, 'this connection cannot run commands');
    const program = call.program === undefined ? undefined : this.#description.programs?.[call.program];
    const command = buildCommand({
      script: program?.script,
      words: this.words([...(program?.run ?? []), ...(call.run ?? [])], input),
      variables: this.#withSecrets(program?.env),
      input: call.input === undefined ? undefined : this.words([call.input], input).join(''),
      deadlineMs,
      isExclusive: input.isExclusive === true,
      isCreated: this.isCreated,
      unit: this.#findUnit(),
    });
    aboutToSend(input);
    const { code, stdout, stderr } = await run(this.node, { ...command, deadlineMs });
    if (!isAccepted(call, code))
      throw new CallRefused(asked, keepEnd(this.redact(`${stdout} ${stderr}`)), { exit: code });
    if (Buffer.byteLength(stdout) >= maxOutputBytes)
      throw new MemberUnreadable(asked, 'the output has 64 KiB or more');
    return stdout;
  }

  #findUnit(): Command['unit'] {
    const { adopted } = this.#connection;
    const name = adopted?.units?.get(this.node);
    return name === undefined ? undefined : { name, user: adopted?.users?.get(this.node) };
  }

  #valuesOf({ values = {} }: CallInput): ReadonlyMap<string, string> {
    return new Map([...this.values, ...Object.entries(values)]);
  }

  /** Fills in secrets. An entry whose secret is not set is omitted, because authentication may be disabled. */
  #withSecrets(entries: Readonly<Record<string, Scalar>> = {}): Readonly<Record<string, string>> {
    const values = new Map([...this.values, ...this.#secrets]);
    return Object.fromEntries(
      Object.entries(entries).flatMap(([name, template]) => {
        const value = fill(String(template), values);
        return value === undefined ? [] : [[name, value]];
      }),
    );
  }

  /** The credentials of `http.basic`, as in RFC 7617. Undefined if there are none, or one of their secrets is not set. */
  #encodeBasicLogin(): string | undefined {
    const { user, password } = this.#withSecrets(this.#description.http?.basic);
    if (user === undefined || password === undefined) return undefined;
    return Buffer.from(`${user}:${password}`).toString('base64');
  }

  #asked(call: Call): MemberRequest {
    const hasScript = this.#description.programs?.[call.program ?? '']?.script !== undefined;
    return { member: this.node, question: `${hasScript ? 'the script ' : ''}${callText(call)}` };
  }
}

function isAccepted({ exit = [0] }: Call, code: number): boolean {
  return exit.includes(code);
}

/** The end of a failed command's output, where the cause usually is. It fits into the 300 characters that an error quotes. */
function keepEnd(output: string): string {
  const text = output.replaceAll(/\s+/g, ' ').trim();
  return text.length > 300 ? `…${text.slice(-299)}` : text;
}

/** Formats a request or command as it is written in the YAML service description, for messages. */
export function callText(call: Call): string {
  if (call.run !== undefined) return [call.program ?? [], call.run].flat().join(' ');
  const { method, path } = requestOf(call);
  return `${method} ${path}`;
}

function requestOf({ get, put, post, delete: deleted }: Call): {
  readonly method: 'DELETE' | 'GET' | 'POST' | 'PUT';
  readonly path: string;
} {
  if (deleted !== undefined) return { method: 'DELETE', path: deleted };
  if (put !== undefined) return { method: 'PUT', path: put };
  return post === undefined ? { method: 'GET', path: get ?? '/' } : { method: 'POST', path: post };
}

function jsonBody(
  { json }: Call,
  values: ReadonlyMap<string, string>,
  saved: CallInput['saved'],
): string | null {
  if (json === undefined) return null;
  return JSON.stringify(json, (_, value: unknown) => {
    if (value === '{saved}') return saved;
    return typeof value === 'string' ? (fill(value, values) ?? value) : value;
  });
}
