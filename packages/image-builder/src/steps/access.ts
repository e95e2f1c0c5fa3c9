import { CreateSecurityGroupCommand, ImportKeyPairCommand } from '@aws-sdk/client-ec2';
import { poll } from '@moult/aws/internal';
import type { BuildRun } from '../build/run.js';
import { markTags } from '../build/tags.js';
import { removeLeftover, type LeftoverKind } from './leftovers.js';
import { chooseSubnet } from './choose-subnet.js';
import { loginKey } from './login-key.js';
import { resolveAllowedCidr } from './admit.js';

/** The network placement and SSH credentials of a build's instances. */
export interface Access {
  readonly subnetId: string;
  readonly groupId: string;
  /** The one address that the security group allows. If undefined, it is determined after an instance is launched. */
  readonly admitted?: string | undefined;
  readonly keyName: string;
  /** The SSH private key, which is never written to disk. */
  readonly privateKey: string;
}

/** Creates a key pair and a security group for this build. The group has no ingress rule yet. */
export async function prepareAccess(run: BuildRun): Promise<Access> {
  const { settings, mark, undo } = run;
  const { ec2 } = settings;
  const subnet = await chooseSubnet(run);
  const admitted = await resolveAllowedCidr(settings, subnet, run.loaded.definition.user);
  const name = `moult-build-${mark.build}-${mark.owner.pid}-${settings.now().getTime()}`;
  const login = loginKey(name);
  const specification = (ResourceType: 'key-pair' | 'security-group') => [
    { ResourceType, Tags: markTags(mark) },
  ];
  await ec2.send(
    new ImportKeyPairCommand({
      KeyName: name,
      PublicKeyMaterial: Buffer.from(login.publicKey),
      TagSpecifications: specification('key-pair'),
    }),
  );
  undo.add({ what: `key pair ${name}`, step: 'delete key pair' }, removal(run, 'key-pair', name));
  const group = await ec2.send(
    new CreateSecurityGroupCommand({
      GroupName: name,
      Description: 'Lets an image build into its own instances, for as long as it lasts',
      ...(subnet.VpcId === undefined ? {} : { VpcId: subnet.VpcId }),
      TagSpecifications: specification('security-group'),
    }),
  );
  undo.add(
    { what: `security group ${group.GroupId ?? name}`, step: 'delete security group' },
    removal(run, 'security-group', group.GroupId),
  );
  return {
    subnetId: subnet.SubnetId ?? '',
    groupId: group.GroupId ?? '',
    admitted,
    keyName: name,
    privateKey: login.privateKey,
  };
}

function removal({ settings }: BuildRun, kind: LeftoverKind, id: string | undefined): () => Promise<void> {
  return () =>
    poll(
      async () => {
        await removeLeftover(settings.ec2, { kind, id: id ?? '', tags: {} });
        return { kind: 'done', value: undefined };
      },
      { what: `the removal of ${kind} ${id ?? ''}`, everyMs: 500, deadlineMs: 120_000 },
    );
}
