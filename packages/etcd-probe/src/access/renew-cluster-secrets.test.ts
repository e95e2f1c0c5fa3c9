import { X509Certificate } from 'node:crypto';
import { beforeEach, describe, expect, it } from 'vitest';
import { withCertificate } from './grant.js';
import { keepGrant } from './grants.js';
import { MemorySecrets } from '../test-support/memory-secrets.js';
import { readMemberAuthorities, nameOfAuthority } from '../secrets/access-authority.js';
import { readAuthority } from '@moult/member-probe/internal/certificates';
import { ensureClusterSecrets } from './ensure-cluster-secrets.js';
import { certificatesIn, keptAuthoritiesIn } from '../secrets/pem.js';
import { renewClusterSecrets } from './renew-cluster-secrets.js';
import {
  type RenewalDirection,
  type RenewalStage,
  stageAfter,
} from '@moult/member-probe/internal/certificates';

const nodes = [1, 2, 3].map((number) => ({ name: `etcd-${number}`, serviceAddress: `10.0.${number}.11` }));
const dayMs = 86_400_000;
const created = Date.parse('2026-01-01T00:00:00Z');
const validAt = (now: number) => ({
  notBefore: new Date(now - 3_600_000),
  notAfter: new Date(now + 3_650 * dayMs),
});

const signedBy = (text: string, authorities: string): boolean =>
  certificatesIn(authorities).some((one) =>
    new X509Certificate(text).verify(new X509Certificate(one).publicKey),
  );

/** An application that keeps using the files that it was first issued. */
interface Issued {
  readonly own: string;
  readonly ca: string;
}

describe('a cluster with applications', () => {
  let members: MemorySecrets;
  let operators: MemorySecrets;
  beforeEach(async () => {
    [members, operators] = [new MemorySecrets(), new MemorySecrets()];
    const spec = { nodes, login: 'not-wanted', validity: validAt(created) } as const;
    await ensureClusterSecrets({ nodes: members, operators }, spec);
  });

  const valueOf = (store: MemorySecrets, name: string): string => store.kept.get(name) ?? '';

  async function issue(name: string, now: number): Promise<Issued> {
    const [signing = ''] = keptAuthoritiesIn(valueOf(operators, 'authorities'));
    const own = await (await readAuthority(signing)).issue({ name, dns: [], ips: [], uses: ['client'] });
    const certificate = { by: nameOfAuthority(signing), ends: now + 90 * dayMs };
    await keepGrant(operators, withCertificate({ name, prefix: 'a/', ends: {} }, certificate, now));
    return { own, ca: await readMemberAuthorities(members) };
  }

  /** Whether the application and a member that starts now accept each other's certificates. */
  const agree = ({ own, ca }: Issued): boolean =>
    signedBy(own, valueOf(members, 'client-ca')) && signedBy(valueOf(members, 'server-etcd-2'), ca);

  async function renew(
    now: number,
    observe: (stage: RenewalStage | null) => void | Promise<void> = () => undefined,
    turnsAt: RenewalStage | null = null,
  ): Promise<void> {
    let direction: RenewalDirection = 'forward';
    let from: RenewalStage | null = null;
    do {
      const to = stageAfter(from, direction);
      await renewClusterSecrets(
        { nodes: members, operators },
        { from, to },
        { nodes, now, validity: validAt(now) },
      );
      await observe(to);
      if (to === turnsAt) direction = 'back';
      from = to;
    } while (from !== null);
  }

  it('has a CA for them from the start, whose key no node can read', () => {
    expect(certificatesIn(valueOf(members, 'client-ca'))).toHaveLength(2);
    for (const [name, text] of members.kept) {
      if (name.endsWith('-ca')) expect(text).not.toContain('PRIVATE');
    }
    expect(valueOf(operators, 'authorities')).toContain('PRIVATE');
    expect([...operators.kept.keys()]).toEqual([
      'peer-ca-authorities',
      'client-ca-authorities',
      'authorities',
    ]);
  });

  // Safety rule: an application keeps its old CA file, so it could not verify server certificates that only the new CA has signed.
  it('keeps issued certificates valid on both sides, during and after a rotation', async () => {
    const before = await issue('before', created);
    const meanwhile: Issued[] = [];
    const first = valueOf(members, 'client-ca');
    await renew(created + 30 * dayMs, async () => {
      meanwhile.push(await issue('meanwhile', created + 30 * dayMs));
      expect([before, ...meanwhile].map(agree)).not.toContain(false);
    });
    expect([before, ...meanwhile].map(agree)).not.toContain(false);
    // The rotation still replaces the other CAs: the operator's, and the one that signs applications' certificates from now on.
    const keysIn = (text: string): readonly string[] =>
      certificatesIn(text).map((one) =>
        new X509Certificate(one).publicKey.export({ type: 'spki', format: 'pem' }),
      );
    const now = keysIn(valueOf(members, 'client-ca'));
    expect(now.filter((one) => keysIn(first).includes(one))).toHaveLength(1);
    expect(keptAuthoritiesIn(valueOf(operators, 'authorities'))).toHaveLength(2);
    expect(operators.kept.has('authorities-next')).toBe(false);
  });

  // Safety rule: a certificate stops working without warning when its CA expires.
  it('has members’ CAs that outlive their certificates, even if the original CAs expire soon', async () => {
    const late = created + 3_600 * dayMs;
    const application = await issue('late', late);
    await renew(late);
    expect(agree(application)).toBe(true);
    const endOf = (text: string): number => Date.parse(new X509Certificate(text).validTo);
    const own = endOf(valueOf(members, 'server-etcd-2'));
    expect(own).toBeGreaterThan(late + 3_600 * dayMs);
    const signing = certificatesIn(valueOf(members, 'client-ca')).filter((one) =>
      signedBy(valueOf(members, 'server-etcd-2'), one),
    );
    expect(signing.map((one) => endOf(one) >= own)).toEqual([true]);
    // Rotate once more. The application must keep working, because extending a CA's validity does not change the id that access records use
    // for it.
    await renew(late + 30 * dayMs);
    expect(agree(application)).toBe(true);
  });

  it('keeps a CA through a second rotation while a certificate needs it, and drops it later', async () => {
    const before = await issue('before', created);
    await renew(created + 30 * dayMs);
    const second = await issue('second', created + 31 * dayMs);
    await renew(created + 60 * dayMs);
    expect([before, second].map(agree)).toEqual([true, true]);
    await renew(created + 110 * dayMs);
    expect([before, second].map(agree)).toEqual([false, true]);
    expect(valueOf(members, 'client-ca').length).toBeLessThan(4096);
  });

  it.each<RenewalStage>(['both-trusted', 'new-certificates', 'new-trusted'])(
    'rolled back from the stage %s has the previous CAs, and all applications keep working',
    async (turnsAt) => {
      const applications = [await issue('before', created)];
      const [before, authorities] = [new Map(members.kept), valueOf(operators, 'authorities')];
      const observe = async (): Promise<void> => {
        applications.push(await issue('meanwhile', created + dayMs));
        expect(applications.map(agree)).not.toContain(false);
      };
      await renew(created + dayMs, observe, turnsAt);
      expect(members.kept).toEqual(before);
      expect(valueOf(operators, 'authorities')).toBe(authorities);
      expect(operators.kept.has('authorities-next')).toBe(false);
    },
  );

  it('cannot be rotated without access to the key of their CA', async () => {
    const step = { from: null, to: 'prepared' } as const;
    const how = { nodes, now: created, validity: validAt(created) };
    await expect(renewClusterSecrets({ nodes: members, operators: undefined }, step, how)).rejects.toThrow(
      'the key of their CA cannot be read',
    );
  });

  it('fits into parameters of 4 KB throughout two rotations', async () => {
    let longest = 0;
    for (const store of [members, operators]) {
      store.onWrite = () => {
        longest = Math.max(longest, ...[...store.kept.values()].map((text) => text.length));
      };
    }
    await renew(created + 100 * dayMs);
    await renew(created + 200 * dayMs);
    expect(longest).toBeGreaterThan(2_000);
    expect(longest).toBeLessThan(4_096);
  });
});

describe('an older cluster without a CA for applications', () => {
  it('gets one that its nodes also trust, and keeps its certificates', async () => {
    const [members, operators] = [new MemorySecrets(), new MemorySecrets()];
    const spec = { nodes, login: 'wanted', validity: validAt(created) } as const;
    await ensureClusterSecrets({ nodes: members, operators }, spec);
    const [old = ''] = certificatesIn(members.kept.get('client-ca') ?? '');
    members.kept.set('client-ca', old);
    operators.kept.clear();
    const before = new Map(members.kept);
    await ensureClusterSecrets({ nodes: members, operators }, spec);
    expect(certificatesIn(members.kept.get('client-ca') ?? '')).toHaveLength(2);
    expect(members.kept.get('client-ca')).toContain(old);
    members.kept.set('client-ca', old);
    expect(members.kept).toEqual(before);
    // No root password is created, so authentication stays disabled.
    expect([...operators.kept.keys()]).toEqual(['authorities']);
  });
});
