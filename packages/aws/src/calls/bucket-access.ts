import { GetBucketEncryptionCommand, type PutObjectCommandInput, type S3Client } from '@aws-sdk/client-s3';

type Encryption = Pick<PutObjectCommandInput, 'ServerSideEncryption' | 'SSEKMSKeyId'>;

/** The fields that the inputs of S3's commands share. */
interface ObjectInput extends Encryption {
  readonly Bucket?: string;
  readonly Key?: string;
  readonly Prefix?: string;
  readonly Body?: unknown;
}

/**
 * Adapts a client to bucket policies, and names the object and the remedy in access errors.
 *
 * S3 applies the bucket's default encryption to a write without an encryption header, but some bucket policies deny such a write. A denied
 * write is therefore repeated once with the header of the bucket's default encryption, which all later writes to that bucket then carry.
 * Buckets without such a policy need no further call or permission.
 */
export function withBucketAccess(s3: S3Client): S3Client {
  const required = new Map<string, Encryption>();
  s3.middlewareStack.add(
    (next, { commandName }) =>
      async (args) => {
        const input = args.input as ObjectInput;
        const { Bucket = '' } = input;
        if (commandName !== 'PutObjectCommand')
          return next(args).catch((error: unknown) => Promise.reject(explained(error, input, 'access')));
        const send = (encryption?: Encryption): ReturnType<typeof next> =>
          next({ ...args, input: { ...encryption, ...args.input } });
        const known = required.get(Bucket);
        return send(known)
          .catch(async (error: unknown) => {
            if (known !== undefined || !mayNeedHeader(error, input)) throw error;
            const encryption = await readDefaultEncryption(s3, Bucket);
            // Remember the encryption header only if the retry succeeds, so that a bucket policy that is fixed meanwhile takes effect in
            // the same run.
            const result = await send(encryption);
            required.set(Bucket, encryption);
            return result;
          })
          .catch((error: unknown) => Promise.reject(explained(error, input, 'write')));
      },
    { step: 'initialize', name: 'moult-bucket-access' },
  );
  return s3;
}

function isDenied(error: unknown): error is Error {
  return error instanceof Error && error.name === 'AccessDenied';
}

/**
 * Whether a denied write may be retried with an encryption header. Safety rule: a caller without access to the bucket's KMS key must not
 * fall back to the S3-managed key. A streamed body cannot be sent twice.
 */
function mayNeedHeader(error: unknown, { ServerSideEncryption, Body = '' }: ObjectInput): boolean {
  const isRepeatable = typeof Body === 'string' || Body instanceof Uint8Array;
  return (
    isDenied(error) &&
    !/\bkms:[A-Z]/.test(error.message) &&
    ServerSideEncryption === undefined &&
    isRepeatable
  );
}

/** The bucket's default encryption. Without permission to read it, returns S3's own default, which Terraform's backend also sends. */
async function readDefaultEncryption(s3: S3Client, Bucket: string): Promise<Encryption> {
  const answer = await s3.send(new GetBucketEncryptionCommand({ Bucket })).catch((error: unknown) => {
    const isAbsent =
      error instanceof Error && error.name === 'ServerSideEncryptionConfigurationNotFoundError';
    if (isDenied(error) || isAbsent) return undefined;
    throw error;
  });
  const [rule] = answer?.ServerSideEncryptionConfiguration?.Rules ?? [];
  const { SSEAlgorithm = 'AES256', KMSMasterKeyID = '' } = rule?.ApplyServerSideEncryptionByDefault ?? {};
  return {
    ServerSideEncryption: SSEAlgorithm,
    ...(KMSMasterKeyID === '' ? {} : { SSEKMSKeyId: KMSMasterKeyID }),
  };
}

const remedies = {
  access:
    'Check the bucket policy, your IAM policy and which account owns the bucket, then run the command again.',
  write:
    'Allow s3:PutObject in the bucket policy and your IAM policy. If the bucket requires a KMS key, also allow s3:GetEncryptionConfiguration, kms:GenerateDataKey and kms:Decrypt. Then run the command again.',
} as const;

/** Adds the object's name and a remedy to an access error's message. The error keeps its name and metadata, which callers inspect. */
function explained(
  error: unknown,
  { Bucket = '', Key, Prefix }: ObjectInput,
  verb: keyof typeof remedies,
): Error {
  if (!isDenied(error)) return error instanceof Error ? error : new Error(String(error));
  const cause = error.message.replace(/\.$/, '');
  error.message = `Cannot ${verb} s3://${Bucket}/${Key ?? Prefix ?? ''}: ${cause}. ${remedies[verb]}`;
  return error;
}
