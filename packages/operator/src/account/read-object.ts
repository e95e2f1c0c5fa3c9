import { GetObjectCommand, type S3Client } from '@aws-sdk/client-s3';
import { readObjectText } from '@moult/aws/internal';

/** The text of an S3 object, or null if it does not exist. */
export async function readObject(s3: S3Client, Bucket: string, Key: string): Promise<string | null> {
  try {
    const answer = await s3.send(new GetObjectCommand({ Bucket, Key }));
    return (await readObjectText(answer, `s3://${Bucket}/${Key}`)) ?? '';
  } catch (error) {
    if (error instanceof Error && error.name === 'NoSuchKey') return null;
    throw error;
  }
}
