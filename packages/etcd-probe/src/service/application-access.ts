import { applicationLogins } from '../access/application-logins.js';
import { type Grant, endOfGrant } from '../access/grant.js';
import { etcdAccess } from '../access/etcd-access.js';
import type { EtcdAccessRefusal } from '../access/place.js';
import { advisePasswordChange } from '../health/etcdctl.js';
import { dateText } from '@moult/rolling-upgrade/internal';
import type { AccessGrant, AccessContext, AccessRefused, ApplicationAccess } from '@moult/service';

/** Application access to etcd: by client certificate, and limited to a prefix if authentication is enabled. */
export const accessToEtcd: ApplicationAccess = {
  isAsked: ({ reach }) => etcdAccess.isAsked(reach),
  issue: async (place, wanted) => {
    const issued = await etcdAccess.issue(placeOf(place), wanted);
    if (issued.kind !== 'issued') return refused(issued);
    const { files, endpoints, ends } = issued;
    const grant = { ...grantOf(issued.grant), ends: new Date(ends).toISOString() };
    return { kind: 'issued', grant, login: grant.name, files, addresses: endpoints };
  },
  list: async (operators) => (await etcdAccess.list(operators)).map(grantOf),
  end: async (place, name) => {
    const ended = await etcdAccess.end(placeOf(place), name, place.recordRevocation);
    if (ended.kind !== 'ended') return refused(ended);
    // etcd checks permissions only when a watch starts.
    return { kind: 'ended', but: 'An open watch continues until its connection closes.' };
  },
  logins: applicationLogins,
  enable: async (place, when) => {
    const answer = await etcdAccess.demandLogin(placeOf(place), when);
    if (answer.kind === 'switched-on') return { kind: 'enabled' };
    if (answer.kind === 'was-on' || answer.kind === 'not-wanted') return { kind: 'unchanged' };
    return refused(answer);
  },
  renewPasswords: async (place) => {
    const answer = await etcdAccess.renewPasswords(placeOf(place));
    return answer.kind === 'renewed' ? answer : refused(answer);
  },
};

function placeOf({
  description,
  reach,
  secrets,
  operators,
}: AccessContext): Parameters<typeof etcdAccess.issue>[0] {
  return { reach, nodes: description.nodes, secrets, operators };
}

function grantOf(kept: Grant): AccessGrant {
  const { name, prefix } = kept;
  const may = `read and write keys that begin with ${prefix}`;
  return { name, may, ends: new Date(endOfGrant(kept)).toISOString() };
}

function refused(refusal: EtcdAccessRefusal): AccessRefused {
  return { kind: 'refused', ...reasonOf(refusal) };
}

function reasonOf(refusal: EtcdAccessRefusal): Omit<AccessRefused, 'kind'> {
  switch (refusal.kind) {
    case 'not-read':
      return {
        because: `${refusal.nodes.join(', ')} started before the CA for applications existed, and would refuse the certificate: every node has to be replaced once.`,
        next: { command: 'renew-certificates', args: '--reread' },
      };
    case 'name-taken':
      return {
        because:
          'The name belongs to a member, to an operator, or to a user that Moult did not create: choose another one.',
      };
    case 'unknown':
      return {
        because: 'No application has access under this name.',
        next: { command: 'access', args: 'list' },
      };
    case 'open-to-all':
      return {
        because: `Authentication is disabled, so this certificate allows access to every key until ${dateText(refusal.ends)}. It can be revoked once authentication is enabled.`,
        next: { command: 'access', args: 'enable' },
      };
    case 'named-operator':
      return {
        because:
          "With authentication, etcd would refuse the operator's certificate, which has a common name: rotate it first.",
        next: { command: 'renew-certificates' },
      };
    case 'old-version':
      return {
        because: `etcd ${refusal.version} loses passwords in a mixed cluster with 3.5, so it cannot be upgraded with authentication enabled: upgrade it first.`,
        next: { command: 'status' },
      };
    case 'asks-nobody':
      return {
        because: 'Authentication is disabled, so no user has a password.',
        next: { command: 'access', args: 'enable' },
      };
    case 'foreign-root':
      return {
        because: `Authentication was enabled outside Moult, which does not know the password of root. ${advisePasswordChange()}`,
      };
  }
}
