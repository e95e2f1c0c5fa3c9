import type { CallOptions } from '@moult/member-probe';
import { z } from 'zod';
import type { Transport } from '../transport/transport.js';
import { askFor, type Caller } from './ask.js';
import type { ClientOptions } from './client.js';
import { endOfPrefix, readKv } from './kv.js';
import { EtcdRefused } from './refusal.js';

/** A client of etcd's authentication API on one member. Adding and deleting are idempotent. */
export interface EtcdAuth {
  /** Whether authentication is enabled. Needs no login. */
  isOn(more?: CallOptions): Promise<boolean>;
  /** Enables authentication. The user `root` must exist and have the role `root`. */
  enable(more?: CallOptions): Promise<void>;
  /** Adds a user. With a null `password`, the user authenticates only by the common name of a certificate. */
  addUser(
    user: { readonly name: string; readonly password: string | null },
    more?: CallOptions,
  ): Promise<void>;
  listUsers(more?: CallOptions): Promise<readonly string[]>;
  hasUser(name: string, more?: CallOptions): Promise<boolean>;
  /** The roles of a user; null where there is no such user. */
  rolesOf(user: string, more?: CallOptions): Promise<readonly string[] | null>;
  /** Changes a user's password, which invalidates the user's tokens. */
  changePassword(
    user: { readonly name: string; readonly password: string },
    more?: CallOptions,
  ): Promise<void>;
  deleteUser(name: string, more?: CallOptions): Promise<void>;
  addRole(name: string, more?: CallOptions): Promise<void>;
  deleteRole(name: string, more?: CallOptions): Promise<void>;
  grantRole(user: string, role: string, more?: CallOptions): Promise<void>;
  /** Lets a role read and write only the keys with a prefix. An empty prefix means all keys. */
  allowPrefix(role: string, prefix: string, more?: CallOptions): Promise<void>;
}

/** The default request deadline (ms). It is long because password hashing is deliberately slow, and every change needs the quorum. */
const defaultDeadlineMs = 10_000;

const done = z.object({});
const userList = z.object({ users: z.array(z.string()).default([]) });
const userRead = z.object({ roles: z.array(z.string()).default([]) });

/** As both start and end of a range, this value means all keys. https://etcd.io/docs/v3.5/learning/api/#key-ranges */
const everyKey = Buffer.from('\0').toString('base64');
const permissions = z.object({
  perm: z.array(z.object({ key: z.string().default(''), range_end: z.string().default('') })).default([]),
});

/** Creates an authentication client for one member. Its calls reject like those of `etcdClient`. */
export function etcdAuth(
  transport: Transport,
  { login, deadlineMs = defaultDeadlineMs }: ClientOptions = {},
): EtcdAuth {
  const caller: Caller = { transport, login: login ?? null, deadlineMs };
  const tell = async (
    what: string,
    body: Readonly<Record<string, unknown>>,
    more: CallOptions,
  ): Promise<void> => {
    await askFor(caller, { ...more, path: `/v3/auth/${what}`, body }, done);
  };
  return {
    isOn: (more = {}) => requiresAuthentication({ ...caller, login: null }, more),
    enable: (more = {}) => tell('enable', {}, more),
    addUser: async ({ name, password }, more = {}) => {
      const how = password === null ? { options: { no_password: true } } : { password };
      await ignoreIfApplied(tell('user/add', { name, ...how }, more), 'user name already exists');
    },
    listUsers: async (more = {}) =>
      (await askFor(caller, { ...more, path: '/v3/auth/user/list', body: {} }, userList)).users,
    hasUser: async (name, more = {}) => (await readRoles(caller, name, more)) !== null,
    rolesOf: (name, more = {}) => readRoles(caller, name, more),
    changePassword: ({ name, password }, more = {}) => tell('user/changepw', { name, password }, more),
    deleteUser: async (name, more = {}) => {
      await ignoreIfApplied(tell('user/delete', { name }, more), 'user name not found');
    },
    addRole: async (name, more = {}) => {
      await ignoreIfApplied(tell('role/add', { name }, more), 'role name already exists');
    },
    deleteRole: async (role, more = {}) => {
      await ignoreIfApplied(tell('role/delete', { role }, more), 'role name not found');
    },
    grantRole: (user, role, more = {}) => tell('user/grant', { user, role }, more),
    allowPrefix: async (name, prefix, more = {}) => {
      const [key, range_end] =
        prefix === '' ? [everyKey, everyKey] : [Buffer.from(prefix).toString('base64'), endOfPrefix(prefix)];
      await tell('role/grant', { name, perm: { permType: 'READWRITE', key, range_end } }, more);
      const question = { ...more, path: '/v3/auth/role/get', body: { role: name } };
      const { perm } = await askFor(caller, question, permissions);
      for (const other of perm) {
        if (other.key === key && other.range_end === range_end) continue;
        await ignoreIfApplied(
          tell('role/revoke', { role: name, ...other }, more),
          'permission is not granted',
        );
      }
    },
  };
}

async function readRoles(caller: Caller, name: string, more: CallOptions): Promise<readonly string[] | null> {
  try {
    const question = { ...more, path: '/v3/auth/user/get', body: { name } };
    return (await askFor(caller, question, userRead)).roles;
  } catch (error) {
    if (error instanceof EtcdRefused && error.says.includes('user name not found')) return null;
    throw error;
  }
}

/** Detects authentication by an anonymous read, because the status API for it exists only since 3.5. */
async function requiresAuthentication(nobody: Caller, more: CallOptions): Promise<boolean> {
  try {
    await readKv(nobody, { key: 'moult/created' }, 'linearizable', more);
    return false;
  } catch (error) {
    if (error instanceof EtcdRefused && error.heard === 'no-rights') return true;
    throw error;
  }
}

/** Runs a change. Returns true if etcd refused it with this message, which means that it was already applied. */
async function ignoreIfApplied(change: Promise<void>, words: string): Promise<boolean> {
  try {
    await change;
    return false;
  } catch (error) {
    if (error instanceof EtcdRefused && error.says.includes(words)) return true;
    throw error;
  }
}
