import {
  DeleteKeyPairCommand,
  DescribeKeyPairsCommand,
  type EC2Client,
  ImportKeyPairCommand,
} from '@aws-sdk/client-ec2';
import { toTags } from '../ec2/tags.js';

/** An EC2 key pair, with its public key as an `authorized_keys` line if EC2 reports it. */
export interface KeyPairFound {
  readonly name: string;
  readonly publicKey: string | null;
}

/** The key pair of a name, or null when there is none. */
export async function findKeyPair(ec2: EC2Client, name: string): Promise<KeyPairFound | null> {
  try {
    const command = new DescribeKeyPairsCommand({ KeyNames: [name], IncludePublicKey: true });
    const [found] = (await ec2.send(command)).KeyPairs ?? [];
    return found === undefined ? null : { name, publicKey: found.PublicKey ?? null };
  } catch (error) {
    if (error instanceof Error && error.name === 'InvalidKeyPair.NotFound') return null;
    throw error;
  }
}

/** Imports a public key as a tagged EC2 key pair. */
export async function importKeyPair(
  ec2: EC2Client,
  key: { readonly name: string; readonly publicKey: string; readonly tags: Readonly<Record<string, string>> },
): Promise<void> {
  await ec2.send(
    new ImportKeyPairCommand({
      KeyName: key.name,
      PublicKeyMaterial: Buffer.from(key.publicKey),
      // EC2 rejects an empty list of tags.
      ...(Object.keys(key.tags).length === 0
        ? {}
        : { TagSpecifications: [{ ResourceType: 'key-pair', Tags: toTags(key.tags) }] }),
    }),
  );
}

/** Deletes a key pair. Idempotent. */
export async function deleteKeyPair(ec2: EC2Client, name: string): Promise<void> {
  await ec2.send(new DeleteKeyPairCommand({ KeyName: name }));
}
