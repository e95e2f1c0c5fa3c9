import { GetParameterCommand } from '@aws-sdk/client-ssm';
import type { Clients } from '../calls/clients.js';

/** Reads and decrypts an SSM parameter. Keep the value in memory only. Rejects with SSM's error, or if the parameter is empty. */
export async function readParameter({ ssm }: Pick<Clients, 'ssm'>, name: string): Promise<string> {
  const { Parameter } = await ssm.send(new GetParameterCommand({ Name: name, WithDecryption: true }));
  const value = Parameter?.Value ?? '';
  if (value === '') throw new Error(`the SSM parameter ${name} is empty`);
  return value;
}
