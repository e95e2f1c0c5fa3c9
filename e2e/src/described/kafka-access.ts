import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { TeamFolder } from '../own-cluster/team-folder.js';

/** The files of `access issue`, and its output. */
export interface KafkaLogin {
  readonly ca: string;
  readonly user: string;
  readonly password: string;
  readonly mechanism: 'PLAIN' | 'SCRAM-SHA-512';
  readonly said: string;
}

/** Runs `access dev issue`. Without options, the login may use the topics and groups that begin with its name and a dot. */
export async function issueKafkaLogin(team: TeamFolder, name: string, options = ''): Promise<KafkaLogin> {
  await rm(join(team.path, name), { recursive: true, force: true });
  const said = await team.moult(`access dev issue ${name} --out ${name} ${options}`.trim());
  const read = (file: string) => readFile(join(team.path, name, file), 'utf8');
  const user = await read('user');
  const mechanism = user === 'app' ? 'PLAIN' : 'SCRAM-SHA-512';
  return { ca: await read('ca.pem'), user, password: await read('password'), mechanism, said };
}

/** The properties of a Java client. Later lines of such a file replace earlier ones. */
export function toClientProperties({ ca, user, password, mechanism }: KafkaLogin): string {
  const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
  return `default.api.timeout.ms=10000
request.timeout.ms=5000
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.certificates=${ca.replaceAll('\n', ' ')}
sasl.mechanism=${mechanism}
sasl.jaas.config=org.apache.kafka.common.security.${module} required username="${user}" password="${password}";
`;
}
