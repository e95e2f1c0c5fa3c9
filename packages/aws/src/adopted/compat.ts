// Published exports that are specific to Consul and etcd. New code takes these patterns from a service's definition.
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

/** Applies if a caller passes no `leaveCommand`. */
export const releasedLeaveCommand: readonly string[] = ['consul', 'leave'];

/** Finds an etcd member or a Consul server. `inspectMachine` finds any service. */
export function surveyMachine(
  session: SshSession,
  service: ServerSurvey['service'] | null,
): Promise<MachineSurvey> {
  return inspectMachine(session, { patterns: releasedPatterns, wanted: service }) as Promise<MachineSurvey>;
}
