// Consul- and etcd-specific exports, kept for backward compatibility. New code takes the patterns that identify a server process from the
// service's definition.
import type { SshSession } from '../ssh/session.js';
import { inspectMachine, type MachineFacts, type ServerFacts, type ServerSearch } from './survey.js';

/** The result of {@link surveyMachine} for one server. */
export interface ServerSurvey extends ServerFacts {
  readonly service: 'consul' | 'etcd';
}

/** The result of {@link surveyMachine}. */
export interface MachineSurvey extends MachineFacts {
  readonly server: ServerSurvey | null;
}

/** The servers that {@link surveyMachine} finds. */
export const releasedPatterns: ServerSearch['patterns'] = {
  consul: { process: 'consul', openFile: 'raft/*', environmentPrefix: 'CONSUL_' },
  etcd: { process: 'etcd', openFile: 'member/snap/db', environmentPrefix: 'ETCD_' },
};

/** The default `leaveCommand`: the command that removes a server from its cluster, which a unit must not run when it stops. */
export const releasedLeaveCommand: readonly string[] = ['consul', 'leave'];

/** Finds an etcd member or a Consul server. `inspectMachine` finds any service. */
export function surveyMachine(
  session: SshSession,
  service: ServerSurvey['service'] | null,
): Promise<MachineSurvey> {
  return inspectMachine(session, { patterns: releasedPatterns, wanted: service }) as Promise<MachineSurvey>;
}
