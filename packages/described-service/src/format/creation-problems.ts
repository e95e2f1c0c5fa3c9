import type { Creation } from './creation.js';
import type { Description } from './description.js';
import { listUsedSecrets, placeholdersIn } from './placeholders.js';
import type { Problem } from './references.js';

/** Checks how the key `create` refers to itself and to the rest of a description. Pure. */
export function creationProblems(description: Description): readonly Problem[] {
  const { create, leader, companions, server } = description;
  if (create === undefined) return [];
  const { defaultVersion, download, versions = {}, https, certificates, backup } = create;
  const rules: readonly (readonly [key: string, message: string, isBroken: boolean])[] = [
    [
      'create.defaultVersion',
      'needs an entry under create.versions, or create.download',
      download === undefined && !(defaultVersion in versions),
    ],
    ['create.https', 'needs certificates: true', https === true && certificates !== true],
    [
      'create.backup',
      'needs "leader", because only a leader is known to have every acknowledged write',
      backup !== undefined && leader === undefined,
    ],
    [
      'server.openFile',
      'would match in an empty data directory; name a file, or write "."',
      server.openFile !== '.' && /(^|\/)(\.[.*]*|)$|(^|\/)\.[.*]+\//.test(server.openFile),
    ],
    ['create.secrets', 'lists a name twice', new Set(create.secrets).size < (create.secrets?.length ?? 0)],
    ['companions', 'cannot be combined with create, which starts one server', companions !== undefined],
  ];
  return [
    ...rules.flatMap(([key, message, isBroken]) => (isBroken ? { at: key.split('.'), message } : [])),
    ...secretProblems(create),
    ...applicationProblems(create, listUsedSecrets(description)),
    ...downloadProblems(create),
    ...jarProblems(create),
  ];
}

function secretProblems({ secrets = [], login, backup }: Creation): readonly Problem[] {
  const used = [
    ...(login === undefined ? [] : [{ at: ['create', 'login', 'password'], name: login.password }]),
    ...(backup?.secrets ?? []).map((name) => ({ at: ['create', 'backup', 'secrets'], name })),
  ];
  return used
    .filter(({ name }) => !secrets.includes(name))
    .map(({ at, name }) => ({ at, message: `${name} is not listed under create.secrets` }));
}

function applicationProblems(
  { applications, login, ports }: Creation,
  usedSecrets: readonly string[],
): readonly Problem[] {
  if (applications === undefined) return [];
  const withoutPort = { at: ['create', 'applications'], message: 'needs a port under create.ports.clients' };
  const usedByCalls = {
    at: ['create', 'login', 'password'],
    message: 'must not be a secret that calls use, because with create.applications the shared login can end',
  };
  return [
    ...(ports.clients?.[0] === undefined ? [withoutPort] : []),
    ...(login !== undefined && usedSecrets.includes(login.password) ? [usedByCalls] : []),
  ];
}

function jarProblems({ versions = {} }: Creation): readonly Problem[] {
  return Object.entries(versions).flatMap(([version, { maven = '' }]) => {
    const lines = maven.split('\n').map((line) => line.trim());
    const index = lines.findIndex((line) => !/^(|#.*|[0-9a-f]{64}\s+\w[\w.-]*(:\w[\w.-]*){2,3})$/.test(line));
    const message = `line ${String(index + 1)} must be "SHA256  GROUP:ARTIFACT:VERSION"`;
    return index < 0 ? [] : { at: ['create', 'versions', version, 'maven'], message };
  });
}

function downloadProblems({ download }: Creation): readonly Problem[] {
  return [download?.url, download?.checksums, download?.signature?.url]
    .flatMap((url) => placeholdersIn(url ?? ''))
    .filter((name) => name !== 'version')
    .map((name) => ({
      at: ['create', 'download'],
      message: `{${name}} is not a valid placeholder here; use {version}`,
    }));
}
