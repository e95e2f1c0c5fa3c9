import { type KeyObject, X509Certificate } from 'node:crypto';
import { parseStep } from '@moult/cli/internal';
import { certificatesIn, type ClusterSession, definedHints, secretsOf } from '@moult/operator/internal';
import { ClusterError, type NextStep } from '@moult/operator/internal/api';
import { type ClusterCaller, createClusterCommands, execute } from '@moult/operator/internal/cluster';
import { createDerivedCaller, type DerivedDefinition } from '../scenario/derived-cluster.js';
import type { CommandEnd, DrillOperator } from './ports.js';

/** The options of `access issue` that let an application write the drill's keys. */
export type AccessScope = Readonly<Partial<Record<'defaultPrefix' | 'prefix', string>>>;

/** Opens the commands of the drill's cluster. Their advice is spelled as in a real environment, so that it can be followed. */
export async function openOperator(
  derived: DerivedDefinition,
  session: ClusterSession,
  scope: AccessScope,
): Promise<DrillOperator> {
  const place = { cluster: derived.definition.name, environment: session.config.environment };
  const spell = (args: readonly string[]) => definedHints({ args, options: {}, environment: {} }, place);
  const hints = spell([]);
  const cluster = createClusterCommands(await createDerivedCaller(derived, { ...session, hints }));
  return {
    ...cluster,
    formatStep: (command, args) => hints.other(command, args),
    issueAccess: async (application, options = []) => {
      const { request } = await parseStep(
        hints.other('access', ['issue', application, ...options].join(' ')),
      );
      return (await cluster.issueAccess(application, options.length === 0 ? scope : request)).files;
    },
    publishesAuthority: async (certificates) => {
      const published = listPublicKeys((await cluster.outputs()).authority ?? '');
      return listPublicKeys(certificates).some((key) => published.some((one) => one.equals(key)));
    },
    readSecrets: async () => {
      const { nodes, operators } = secretsOf(session);
      const stored = await Promise.all(
        [nodes, operators].map(async (store) => [...(await store.read(await store.list()))]),
      );
      return new Map(stored.flat());
    },
    run: async (step) => {
      const said: string[] = [];
      const say = (line: string): void => {
        said.push(line);
        session.say(line);
      };
      const own = spell([step.command ?? '', place.environment, ...step.args]);
      const end = await runStep(
        step,
        await createDerivedCaller(derived, { ...session, hints: own, say }),
        said,
      );
      session.interrupts.first.throwIfAborted();
      return end;
    },
  };
}

function listPublicKeys(bundle: string): readonly KeyObject[] {
  return certificatesIn(bundle).map((pem) => new X509Certificate(pem).publicKey);
}

/** `said` is the list to which the caller adds the command's lines. */
async function runStep(step: NextStep, caller: ClusterCaller, said: readonly string[]): Promise<CommandEnd> {
  let announced: readonly string[] = [];
  const confirm = (): Promise<boolean> => {
    announced = [...said];
    return Promise.resolve(true);
  };
  const { command, request } = await parseStep(step);
  try {
    // The application measures the pause, so the command writes no test key.
    const { next } = await execute(command, { ...request, writes: false } as never, { ...caller, confirm });
    return { step, exitCode: 0, reasons: [], message: null, next, said, announced };
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    const { exitCode, reasons, message, next } = error;
    return { step, exitCode, reasons, message, next, said: [...said, ...message.split('\n')], announced };
  }
}
