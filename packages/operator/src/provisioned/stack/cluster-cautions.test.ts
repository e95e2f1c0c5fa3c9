import { expect, test } from 'vitest';
import { consul } from '@moult/consul-probe/service';
import { createStoredAuthority } from '@moult/member-probe/internal/certificates';
import { account, testSession } from '../../testing/test-session.js';
import { expiryLines, membersLines } from './cluster-cautions.js';
import { writeSecretsNote } from '../../state/secrets-note.js';
import { recordsOf } from '../session/cluster-session.js';
import { readCautions } from '../rollout/finish-creation.js';
import { assignCommand } from '../session/admit-session.js';

const day = 86_400_000;
const certificateMs = 3_650 * day;

test("Consul's expiring certificates are reported along with an unfinished rotation", async () => {
  const { session: from } = testSession(account({}));
  const made = Date.parse('2026-01-01');
  const Value = await createStoredAuthority('test', {
    notBefore: new Date(made),
    notAfter: new Date(made + certificateMs),
  });
  const Parameters = [{ Name: '/moult/prod/consul-access/https-authority', Value }];
  from.clients.ssm.send = () => Promise.resolve({ Parameters });
  const release = { ...from.release, service: consul };
  const leftDays = (days: number) => ({
    ...from,
    release,
    now: () => new Date(made + certificateMs - days * day),
  });
  expect(await readCautions(leftDays(61))).toEqual([]);
  const ends = expect.stringContaining('The certificates of the cluster expire on 2035-12-30') as string;
  expect(await readCautions(leftDays(59))).toEqual([ends]);
  await writeSecretsNote(recordsOf(from), { edition: 1, stage: 'reread', writing: null });
  const unfinished = expect.stringContaining('is not finished') as string;
  expect(await readCautions(leftDays(59))).toEqual([unfinished, ends]);
  expect(await readCautions(assignCommand(leftDays(59), 'rotate'))).toEqual([ends]);
});

const now = Date.parse('2027-01-10T12:00:00Z');
const grant = (name: string, ends: string | null) => ({ name, may: 'read', ends });

test("members' certificates are reported from 60 days before their expiry", () => {
  const said = (end: string | null): readonly string[] => membersLines(end, now, 'renew-certificates');
  expect([said(null), said('2027-03-12T12:00:00Z')]).toEqual([[], []]);
  expect(said('2027-03-11T12:00:00Z')[0]).toContain(
    'expire on 2027-03-11. To rotate them: renew-certificates.',
  );
});

test('application credentials are reported from 14 days before their expiry, with the command that reissues them', () => {
  const grants = [
    grant('late', '2027-01-05T12:00:00Z'),
    grant('soon', '2027-01-19T13:00:00Z'),
    grant('well', '2027-01-25T12:00:00Z'),
    grant('lasting', null),
  ];
  expect(expiryLines(grants, now, (name) => `access issue ${name}`)).toEqual([
    'The access of late expired on 2027-01-05. To reissue it: access issue late',
    'The access of soon expires on 2027-01-19, in 9 days. To reissue it: access issue soon',
  ]);
});
