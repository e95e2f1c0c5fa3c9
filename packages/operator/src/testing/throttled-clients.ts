import { newClients } from '@moult/aws';
import type { Clients } from '@moult/aws/internal';
import { onTestFinished, vi } from 'vitest';
import { named } from './aws-clients.js';

interface Command {
  readonly input: object;
  readonly middlewareStack: { add(middleware: () => () => Promise<object>, options: object): void };
}

interface Sender {
  send: (command: Command) => Promise<object>;
}

const codes: Readonly<Record<keyof Clients, string>> = {
  ec2: 'RequestLimitExceeded',
  ec2Reads: 'RequestLimitExceeded',
  s3: 'SlowDown',
  ssm: 'ThrottlingException',
  iam: 'Throttling',
  sts: 'Throttling',
};

/**
 * Throttles the first attempt of every call to these fake clients, and puts the real clients' retries in front of them. Returns the actions
 * that have been throttled so far. Nothing uses the network.
 */
export function throttleEveryCall(fakes: Clients): ReadonlySet<string> {
  // The SDK's pause before a retry is a random share of its limit.
  const random = vi.spyOn(Math, 'random').mockReturnValue(0);
  onTestFinished(() => random.mockRestore());
  const real = newClients({
    region: 'us-east-1',
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  });
  const actions = new Set<string>();
  const seen = new WeakSet<Command>();
  for (const [name, code] of Object.entries(codes) as [keyof Clients, string][]) {
    const [fake, retrying] = [fakes[name], real[name]] as unknown as [Sender, Sender];
    const send: Sender['send'] = (command) => {
      const attempt = async (): Promise<object> => {
        if (seen.has(command))
          return { output: { ...(await fake.send(command)), $metadata: {} }, response: {} };
        seen.add(command);
        actions.add(command.constructor.name.replace(/Command$/, ''));
        throw named(code, 'Rate exceeded');
      };
      // The copy lacks the command's own middleware, which the fake client runs.
      const copy = new (command.constructor as new (input: object) => Command)(command.input);
      copy.middlewareStack.add(() => attempt, { step: 'finalizeRequest', priority: 'low' });
      return retrying.send(copy);
    };
    Object.assign(fakes, { [name]: Object.create(fake, { send: { value: send } }) as Sender });
  }
  return actions;
}
