import { mkdir, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { expect, test } from 'vitest';
import type { ClusterSession } from '../../provisioned/session/cluster-session.js';
import type { ApplicationAccess } from '@moult/service';
import { consul } from '@moult/consul-probe/service';
import { account, testSession, description, instances } from '../../testing/test-session.js';
import { readLoginEntries, recordLoginEvent } from '../../provisioned/logins/login-journal.js';
import { manageAccess } from '../../testing/run-commands.js';

const ends = '2027-03-21T12:00:00.000Z';

/** A fake access capability that keeps its grants in memory. */
function given(isAsked: boolean): { readonly access: ApplicationAccess; readonly names: string[] } {
  const names: string[] = [];
  const grant = (name: string) => ({ name, may: `use ${name}/`, ends });
  return {
    names,
    access: {
      isAsked: () => Promise.resolve(isAsked),
      issue: (_, { name }) => {
        if (name === 'taken') {
          return Promise.resolve({
            kind: 'refused',
            because: 'It is taken.',
            next: { command: 'access', args: 'list' },
          });
        }
        names.push(name);
        const files = { 'key.pem': 'key', 'cert.pem': 'certificate' };
        return Promise.resolve({
          kind: 'issued',
          grant: grant(name),
          files,
          addresses: ['https://10.7.0.16:2379'],
          cautions: ['It can also read archive/.'],
        });
      },
      list: () => Promise.resolve(names.map(grant)),
      end: () => Promise.resolve({ kind: 'ended' }),
      enable: () => Promise.resolve({ kind: 'unchanged' }),
    },
  };
}

function sessionWith(service: ApplicationAccess): {
  readonly session: ClusterSession;
  readonly said: readonly string[];
} {
  const DescribeInstancesCommand = { Reservations: [{ Instances: instances }] };
  const { session, said } = testSession(account({ DescribeInstancesCommand }));
  const release = { ...session.release, service: { ...session.release.service, access: service } };
  return { session: { ...session, release }, said };
}

const request = (name: string, folder: string) =>
  ({ does: 'issue', wanted: { name, prefix: null, days: 90 }, folder, delivery: 'folder' }) as const;

const yes = () => Promise.resolve(true);

test('issued credentials are written to a new folder that only its owner can open', async () => {
  const { session, said } = sessionWith(given(true).access);
  const folder = join(session.folder, 'billing');
  await manageAccess(session, request('billing', folder), yes);
  expect((await stat(folder)).mode & 0o777).toBe(0o700);
  expect((await stat(join(folder, 'key.pem'))).mode & 0o777).toBe(0o600);
  expect(await readFile(join(folder, 'key.pem'), 'utf8')).toBe('key');
  expect(said.join('\n')).toContain('billing may use billing/');
  expect(said.join('\n')).toContain('It can also read archive/.');
});

test('the folder ignores itself before any credentials exist', async () => {
  const service = given(true).access;
  const issue: ApplicationAccess['issue'] = async (context, wanted) => {
    expect(await readFile(join(folder, '.gitignore'), 'utf8')).toBe('*\n');
    return service.issue(context, wanted);
  };
  const { session } = sessionWith({ ...service, issue });
  const folder = join(session.folder, 'billing');
  await manageAccess(session, request('billing', folder), yes);
});

test('an existing folder is refused, and a refused request leaves no folder', async () => {
  const { access: service, names } = given(true);
  const { session } = sessionWith(service);
  const folder = join(session.folder, 'there');
  await mkdir(folder);
  await expect(manageAccess(session, request('billing', folder), yes)).rejects.toThrow('it already exists');
  expect(names).toEqual([]);
  await expect(
    manageAccess(session, request('taken', join(session.folder, 'new')), yes),
  ).rejects.toMatchObject({
    message: 'It is taken.',
    next: 'npx infra-v1 access list',
  });
  expect(await readdir(session.folder)).toEqual(['there']);
});

// Safety rule: without a confirmation prompt, the operator would assume that the application is restricted to its key prefix.
test('without authentication, issuing credentials needs confirmation that the application gets full access', async () => {
  const { access: service, names } = given(false);
  const { session, said } = sessionWith(service);
  const asked: string[] = [];
  const no = (question: string): Promise<boolean> => {
    asked.push(question);
    return Promise.resolve(false);
  };
  const folder = join(session.folder, 'billing');
  await expect(manageAccess(session, request('billing', folder), no)).rejects.toMatchObject({
    kind: 'declined',
  });
  expect(asked).toEqual([expect.stringContaining('billing may read and write everything')]);
  expect(names).toEqual([]);
  const issued = await manageAccess(session, { ...request('billing', folder), delivery: 'result' }, yes);
  expect(issued).toMatchObject({ name: 'billing', may: 'read and write everything', ends });
  expect(said.join('\n')).not.toContain('keys that begin with');
});

test('if the client port is closed, the command that opens it is printed', async () => {
  const { session, said } = sessionWith(given(true).access);
  const { service } = session.release;
  const client = { ...consul.client, served: { port: 8501, authority: 'authority' } };
  const served = {
    ...session,
    release: { ...session.release, service: { ...service, client } },
  } as ClusterSession;
  const closed = 'port 8501 is closed. Open it: npx infra-v1 create --clients group';
  await manageAccess(served, request('billing', join(session.folder, 'one')), yes);
  expect(said.join('\n')).toContain(closed);

  const ports = [{ name: 'https', port: 8501, protocol: 'tcp' }];
  const clients = { securityGroupId: 'sg-0c', ports, from: [] };
  const at = { Bucket: 'moult-state', Key: 'terraform/prod/consul' };
  const { Body } = await session.clients.s3.send(new GetObjectCommand(at));
  const state = JSON.parse((await Body?.transformToString()) ?? '') as object;
  const outputs = { cluster: { value: { ...description, clients } } };
  const opened = JSON.stringify({ ...state, outputs });
  await session.clients.s3.send(new PutObjectCommand({ ...at, Body: opened }));
  const before = said.length;
  await manageAccess(served, request('billing', join(session.folder, 'two')), yes);
  expect(said.slice(before).join('\n')).toMatch(/^billing may(?!.*closed)/s);
});

test('a service without the access capability is refused', async () => {
  const { session } = testSession(account({}));
  await expect(manageAccess(session, { does: 'list' }, yes)).rejects.toThrow(
    'consul lacks the capability "access"',
  );
});

test('the steps that remain after a revocation are printed with their commands', async () => {
  const service: ApplicationAccess = {
    ...given(true).access,
    end: () =>
      Promise.resolve({
        kind: 'ended',
        says: 'The machine of orders has a key yet.',
        steps: [{ says: 'Renew it', next: { command: 'renew-certificates', args: '--rpc-tls' } }],
      }),
  };
  const { session, said } = sessionWith(service);
  await manageAccess(session, { does: 'end', name: 'orders' }, yes);
  expect(said).toEqual([
    'The machine of orders has a key yet.',
    'Renew it: npx infra-v1 renew-certificates --rpc-tls',
  ]);
});

test('a service that takes no policy refuses one', async () => {
  const { access: service, names } = given(true);
  const { session } = sessionWith(service);
  const asked = request('vault', join(session.folder, 'vault'));
  await expect(
    manageAccess(session, { ...asked, wanted: { ...asked.wanted, policy: 'rules' } }, yes),
  ).rejects.toThrow('takes no policy');
  expect(names).toEqual([]);
});

test('a service without a login for monitoring issues no other login in its place', async () => {
  const { access: service, names } = given(true);
  const { session } = sessionWith(service);
  const asked = request('prometheus', join(session.folder, 'prometheus'));
  await expect(
    manageAccess(session, { ...asked, wanted: { ...asked.wanted, monitoring: true } }, yes),
  ).rejects.toThrow('has no login for its metrics');
  expect(names).toEqual([]);
});

test("an agent's login is recorded too, and a grant that a restore has removed reaches the service", async () => {
  const service = given(true).access;
  const issue: ApplicationAccess['issue'] = async (context, wanted) => {
    expect(wanted.lostGrant).toBe('its rules');
    return { ...(await service.issue(context, wanted)), login: 'own', agentLogin: 'agent' };
  };
  const { session } = sessionWith({ ...service, issue });
  await recordLoginEvent(session, {
    kind: 'lost',
    application: 'vault',
    restore: 'restore-1',
    grant: 'its rules',
  });
  await manageAccess(session, request('vault', join(session.folder, 'vault')), yes);
  expect(await readLoginEntries(session)).toMatchObject([
    { kind: 'lost' },
    { login: 'agent' },
    { login: 'own' },
  ]);
});
