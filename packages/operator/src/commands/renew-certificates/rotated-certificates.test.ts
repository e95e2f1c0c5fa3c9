import { X509Certificate } from 'node:crypto';
import { etcd } from '@moult/etcd-probe/service';
import { certificatesIn, findIssuer, issueNodeCertificate } from '@moult/member-probe/internal/certificates';
import { postgres } from '@moult/postgres-probe/service';
import { requireCapability, type RotationContext } from '@moult/service';
import { expect, test } from 'vitest';
import { BackupAccount } from '../../testing/backup-account.js';
import { description } from '../../testing/test-session.js';
import { secretsOf } from '../../provisioned/session/cluster-session.js';

const undone = ['prepared', 'both-trusted', 'prepared', 'clean-up', null];
const finished = ['prepared', 'both-trusted', 'new-certificates', 'new-trusted', 'clean-up', null];

test.each([etcd, postgres])(
  '$name can certify another node after any undone or finished rotation',
  async (service) => {
    const stores = secretsOf(new BackupAccount().session);
    const { nodes, operators } = stores;
    const now = Date.now();
    const context = {
      description,
      now,
      operators: () => Promise.resolve(operators),
    } as unknown as RotationContext;
    await requireCapability(service, 'provisioning').ensureSecrets(nodes, description, now, {
      operators,
      access: 'open',
    });
    for (const stages of [[], undone, finished, undone, finished]) {
      for (const [at, to] of stages.entries())
        await service.rotations?.['default']?.write(nodes, { from: stages[at - 1] ?? null, to }, context);
      for (const [kind, bundle] of [
        ['peer', 'peer-ca'],
        ['server', 'client-ca'],
      ] as const) {
        const issuer = await findIssuer(stores, `${kind}-consul-1`);
        if (issuer === null) throw new Error(`the key of ${bundle} is lost`);
        const issued = new X509Certificate(
          await issueNodeCertificate(issuer, { name: 'consul-4', serviceAddress: '10.0.0.9' }),
        );
        const trusted = certificatesIn((await nodes.read([bundle])).get(bundle) ?? '');
        expect(trusted.some((one) => issued.verify(new X509Certificate(one).publicKey))).toBe(true);
        const [kept = ''] = (await operators.read([`${bundle}-authorities`])).values();
        expect(certificatesIn(kept)).toHaveLength(1);
      }
    }
  },
);
