import { reasonOf } from '@moult/member-probe/internal';
import type { AdoptionSupport } from '@moult/service';
import { z } from 'zod';
import { memberOf, port, uriVariable } from '../client/connect.js';
import { keyStore } from '../client/keys.js';
import { acknowledged } from '../client/member.js';
import { hello } from '../client/primary.js';
import { codes, hasCode } from '../client/refusal.js';
import { readReplicaSet } from '../client/replica-set.js';
import { clusterFindings, consensusOf, problemsOf } from '../driver/health.js';
import { readFacts } from '../driver/observer.js';

/** An arbiter stores no users, so it must be recognised without a login. */
const arbiterCheck = { ...hello, reply: z.object({ arbiterOnly: z.boolean().default(false) }) };

/** Adopts the members of a replica set. */
export const adoption: AdoptionSupport = {
  server: { process: 'mongod', openFile: 'WiredTiger.wt' },
  ports: { usual: [port], others: [] },
  tls: { ca: 'MONGODB_TLS_CA_FILE', cert: 'MONGODB_TLS_CERT_FILE', key: 'MONGODB_TLS_KEY_FILE' },
  login: {
    user: 'MONGODB_USERNAME',
    value: 'MONGODB_PASSWORD',
    file: 'MOULT_MONGODB_PASSWORD_FILE',
    parameter: 'MOULT_MONGODB_PASSWORD_PARAMETER',
    term: 'login (authorization)',
    advice: `Set MONGODB_USERNAME and MONGODB_PASSWORD to a user of the database admin with the role root, or with the privileges in the MongoDB page of the manual.`,
  },
  userDataHazards: [
    {
      pattern: /\brs\.(add|remove|reconfig)\b|\breplSetReconfig\b/,
      says: 'changes the members of the replica set',
    },
    { pattern: /\bmongorestore\b/, says: 'restores a dump over the data' },
  ],
  ping: (connection, node, limits) => memberOf(connection, node, 'anonymous').run(hello, limits),
  memberName: async (connection, node) => {
    if ((await memberOf(connection, node, 'anonymous').run(arbiterCheck)).arbiterOnly)
      throw new Error(
        'it is an arbiter, which has no data, so majority writes can stall while another member is out',
      );
    return (await readReplicaSet(memberOf(connection, node))).name;
  },
  explain: (error) =>
    hasCode(error, codes.noReplicationEnabled)
      ? {
          reason: 'unsafe-setting',
          says: 'it is a standalone server, which cannot be upgraded without downtime.',
          next: 'Convert it to a replica set of three members.',
        }
      : undefined,
  read: (connection, node, key) => {
    const send = { find: keyStore.collection, filter: { _id: key } };
    return memberOf(connection, node).run({ database: keyStore.database, send, reply: acknowledged });
  },
  health: async (connection) => {
    const { nodes } = connection;
    const answers = await Promise.all(
      nodes.map((node) => readFacts(memberOf(connection, node)).catch(reasonOf)),
    );
    const all = answers.filter((one) => typeof one !== 'string');
    const consensus = consensusOf(all);
    const strangers = (all[0]?.members ?? []).filter(({ name }) => !nodes.includes(name));
    return {
      members: nodes.map((name) => {
        const facts = all.find((one) => one.name === name);
        const role = facts?.state.toLowerCase().replace('primary', 'leader') ?? 'silent';
        return { name, version: facts?.version ?? '-', role };
      }),
      problems: [
        ...answers.flatMap((one, at) =>
          (typeof one === 'string' ? [one] : problemsOf(one, consensus).map(({ message }) => message)).map(
            (why) => `${nodes[at] ?? ''}: ${why}`,
          ),
        ),
        ...clusterFindings(all).unsafe.map(
          (one) => `${one.node}: ${one.setting} = ${one.value}: ${one.because}`,
        ),
        ...strangers.map(({ name }) => `the member ${name} runs on none of these instances`),
      ],
    };
  },
  clientVariables: (urls, { scheme, host, name = host }) => {
    // SSH has already authenticated the instance, and its certificate does not name the tunnel's local end.
    const anyName = name === '127.0.0.1' ? '' : '&tlsAllowInvalidHostnames=true';
    const tls = scheme === 'https' ? `&tls=true${anyName}` : '';
    const uri = (url: string): string => `mongodb://${new URL(url).host}/?directConnection=true${tls}`;
    return Object.fromEntries(urls.map((url, position) => [uriVariable(position), uri(url)]));
  },
};
