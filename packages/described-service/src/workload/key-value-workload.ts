import { MemberSilent } from '@moult/member-probe';
import { MemberClients, MemberRequests, neverSent } from '@moult/member-probe/internal/workload';
import type { AdoptedWorkload, ClusterConnection, KvTarget } from '@moult/service';
import type { Description } from '../format/description.js';
import type { DescribedKeyValue } from '../format/key-value.js';
import { scalarText, selectPath } from '../format/path.js';
import { CallRefused } from '../members/answer.js';
import { DescribedMember } from '../members/member.js';

/** Builds the clients of `--verify-writes` from a description's key `keyValue`. */
export function buildKeyValueWorkload(description: Description, calls: DescribedKeyValue): AdoptedWorkload {
  return {
    hasCompareAndSet: false,
    target: (node, connection) => createTarget(description, calls, node, connection),
  };
}

function createTarget(
  description: Description,
  calls: DescribedKeyValue,
  node: string,
  connection: ClusterConnection,
): KvTarget {
  const clients = new MemberClients(node, () => DescribedMember.open(description, connection, node));
  const requests = new MemberRequests(clients, rules);
  const change = (name: 'delete' | 'write', values: Readonly<Record<string, string>>, signal: AbortSignal) =>
    requests.write(signal, async (member) => {
      await member.send(calls[name], { values, signal });
      return null;
    });
  return {
    member: node,
    put: (key, value, signal) => change('write', { key, value }, signal),
    delete: (key, signal) => change('delete', { key }, signal),
    cas: () => Promise.resolve({ kind: 'failed', because: 'a description has no compare-and-set' }),
    get: (key, _, signal) =>
      requests.read(signal, async (member) => {
        const answer = await member.ask(calls.read, { values: { key }, signal });
        const [found] = selectPath({ answer }, calls.read.value ?? '');
        return { value: scalarText(found) ?? null, version: 0 };
      }),
  };
}

const rules = {
  isRefusal: (error: unknown): boolean => error instanceof CallRefused,
  hadNoEffect: (error: unknown): boolean => {
    // A description does not say which errors a service may return after it has applied a write.
    if (error instanceof CallRefused) return error.heard === 'no-rights';
    return error instanceof MemberSilent && neverSent(error.cause);
  },
};
