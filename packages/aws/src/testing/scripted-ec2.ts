import { EC2Client } from '@aws-sdk/client-ec2';
import { Readable } from 'node:stream';

/** A scripted response: the body of an XML response, an EC2 error code, or a connection error. */
export type Scripted = string | { readonly code: string; readonly status?: number } | Error;

/** An EC2 client with scripted responses, and the calls that it received. */
export interface ScriptedEc2 {
  readonly ec2: EC2Client;
  readonly calls: readonly URLSearchParams[];
  /** The names of the mutating calls. */
  readonly changes: () => readonly string[];
}

/** A real EC2 client whose transport is scripted. Each action gets its responses in order, and the last one repeats. */
export function scriptedEc2(script: Readonly<Record<string, readonly Scripted[]>>): ScriptedEc2 {
  const calls: URLSearchParams[] = [];
  const count = new Map<string, number>();
  const handle = (request: { readonly body?: unknown }): Promise<{ response: object }> => {
    const params = new URLSearchParams(String(request.body));
    const action = params.get('Action') ?? '';
    calls.push(params);
    const answers = script[action] ?? [{ code: 'NotScripted' }];
    const nth = count.get(action) ?? 0;
    count.set(action, nth + 1);
    const answer = answers[Math.min(nth, answers.length - 1)] ?? '';
    return answer instanceof Error
      ? Promise.reject(answer)
      : Promise.resolve({ response: http(action, answer) });
  };
  const ec2 = new EC2Client({
    region: 'us-east-1',
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
    maxAttempts: 1,
    requestHandler: { handle } as never,
  });
  const names = (): string[] => calls.map((call) => call.get('Action') ?? '');
  return { ec2, calls, changes: () => names().filter((name) => !name.startsWith('Describe')) };
}

function http(action: string, answer: Exclude<Scripted, Error>): object {
  const isError = typeof answer !== 'string';
  const body = isError
    ? `<Response><Errors><Error><Code>${answer.code}</Code><Message>scripted</Message></Error></Errors></Response>`
    : `<${action}Response><requestId>1</requestId>${answer}</${action}Response>`;
  const statusCode = isError ? (answer.status ?? 400) : 200;
  return { statusCode, headers: { 'content-type': 'text/xml' }, body: Readable.from([body]) };
}
