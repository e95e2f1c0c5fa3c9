import { type MemberRequest, awaitUnlessAborted, type Transport } from '@moult/member-probe/internal';
import { tryParseJson } from '@moult/service';
import { z } from 'zod';
import { EtcdRefused, grpcCodes } from './refusal.js';

/** The user's credentials, for a cluster with authentication on. */
export interface Credentials {
  readonly name: string;
  readonly password: string;
  /** Tried if `password` is refused, because a rotation is in progress or was interrupted. Omit if there is none. */
  readonly nextPassword?: string;
}

/**
 * Caches an authentication token for all clients of one cluster. Any member accepts it, and logins are slow on purpose (bcrypt). The token
 * never appears in a property or an error.
 */
export interface Login {
  /** Whether requests are authenticated. Default: always. */
  isUsed?(): boolean;
  /**
   * Runs `call` with an authentication token, which is empty for anonymous access. If the member rejects the token, `call` is retried once
   * with a new one. That is safe, because etcd checks the token before it acts.
   */
  with<T>(transport: Transport, signal: AbortSignal, call: (token: string) => Promise<T>): Promise<T>;
}

const authenticated = z.object({ token: z.string().min(1) });
const maxTokenBytes = 65_536;

/**
 * How long (ms) callers wait for another caller's login before they try their own; several times what a password check takes. Without this
 * limit, a frozen member would use up their deadlines, and healthy members would appear unreachable.
 */
const defaultSharedWaitMs = 500;

/**
 * The deadline of a login (ms). It outlasts the request that began it, so that a later request finds the token. Otherwise a password check
 * that takes longer than one request would be restarted forever.
 */
const defaultLoginMs = 15_000;

/**
 * Logs in on first use. Tokens expire after five minutes without use, and on a member when it restarts:
 * https://etcd.io/docs/v3.5/learning/design-auth-v3/
 * The first caller logs in for all, through its own member. If that fails or exceeds `sharedWaitMs`, each waiting caller logs in through its own, so that
 * one failed member does not make the others appear unreachable.
 */
export function newLogin(
  credentials: Credentials,
  {
    sharedWaitMs = defaultSharedWaitMs,
    loginMs = defaultLoginMs,
  }: { readonly sharedWaitMs?: number; readonly loginMs?: number } = {},
): Login {
  // By member, because each observation has new transports.
  const underWay = new Map<string, Promise<string>>();
  let given: string | null = null;
  const begin = async (transport: Transport): Promise<string> => {
    const signal = AbortSignal.timeout(loginMs);
    try {
      return (given = await awaitUnlessAborted(authenticate(transport, credentials, signal), signal));
    } finally {
      underWay.delete(transport.label);
    }
  };
  const own = (transport: Transport): Promise<string> => {
    const asked = underWay.get(transport.label) ?? begin(transport);
    underWay.set(transport.label, asked);
    return asked;
  };
  const token = async (transport: Transport): Promise<string> => {
    if (given !== null) return given;
    const [first] = underWay.entries();
    if (first === undefined || first[0] === transport.label) return own(transport);
    return (await awaitOrNull(first[1], sharedWaitMs)) ?? given ?? own(transport);
  };
  return {
    with: async (transport, signal, call) => {
      const used = await awaitUnlessAborted(token(transport), signal);
      try {
        return await call(used);
      } catch (error) {
        if (!isTokenRefused(error)) throw error;
        // Another call may have fetched a new token meanwhile.
        if (given === used) given = null;
        return await call(await awaitUnlessAborted(token(transport), signal));
      }
    },
  };
}

/** The promise's value, or null if it rejects or times out. */
async function awaitOrNull<T>(asked: Promise<T>, ms: number): Promise<T | null> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<null>((resolve) => {
    timer = setTimeout(() => resolve(null), ms);
  });
  try {
    return await Promise.race([asked.catch(() => null), late]);
  } finally {
    clearTimeout(timer);
  }
}

/** Whether etcd rejected the token, because it is invalid or predates a change of users or roles. */
function isTokenRefused(error: unknown): boolean {
  if (!(error instanceof EtcdRefused)) return false;
  if (error.code === grpcCodes.unauthenticated) return true;
  return error.code === grpcCodes.invalidArgument && error.says.includes('revision of auth store is old');
}

/** Whether etcd rejected a user's name or password. */
export function isWrongPassword(error: unknown): boolean {
  return error instanceof EtcdRefused && error.says.includes('authentication failed');
}

async function authenticate(
  transport: Transport,
  { name, password, nextPassword }: Credentials,
  signal: AbortSignal,
): Promise<string> {
  try {
    return await authenticateWith(transport, { name, password }, signal);
  } catch (error) {
    if (nextPassword === undefined || !isWrongPassword(error)) throw error;
    return authenticateWith(transport, { name, password: nextPassword }, signal);
  }
}

async function authenticateWith(
  transport: Transport,
  credentials: Pick<Credentials, 'name' | 'password'>,
  signal: AbortSignal,
): Promise<string> {
  const path = '/v3/auth/authenticate';
  const asked = { member: transport.label, question: path };
  const answer = await transport.request({
    method: 'POST',
    path,
    headers: {},
    signal,
    body: JSON.stringify(credentials),
  });
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of answer.body) {
    size += chunk.byteLength;
    if (size <= maxTokenBytes) chunks.push(chunk);
  }
  const text = Buffer.concat(chunks).toString('utf8');
  const said = tryParseJson(text);
  if (answer.status !== 200) throw refusedLogin(asked, credentials.name, { said, status: answer.status });
  const read = authenticated.safeParse(said);
  if (read.success) return read.data.token;
  throw new EtcdRefused(asked, null, 'the authentication response has no token');
}

const refusal = z.object({ code: z.number().int(), message: z.string().max(200) });

/**
 * Converts a failed login into an error. It keeps etcd's code, so that a transient failure (a leader change) is retried. "Authentication is
 * not enabled" shares the code of "not leader" and would be retried forever, so it becomes permission denied. A response that is not etcd's
 * own is not quoted, because it may echo the password.
 */
function refusedLogin(
  asked: MemberRequest,
  name: string,
  { said, status }: { readonly said: unknown; readonly status: number },
): EtcdRefused {
  const { data } = refusal.safeParse(said);
  const code = data?.code === grpcCodes.failedPrecondition ? grpcCodes.permissionDenied : data?.code;
  return new EtcdRefused(asked, code ?? null, `${name} cannot log in: ${data?.message ?? String(status)}`);
}
