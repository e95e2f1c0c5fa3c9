import { type Call, type Description, proofs } from './description.js';
import { placeholdersIn, stringsIn } from './placeholders.js';

/** A mistake in a YAML service description, and the path of the key where it is. */
export interface Problem {
  readonly at: readonly string[];
  readonly message: string;
}

/** Checks the cross-references of a description that has passed the schema. Pure. */
export function referenceProblems(description: Description): readonly Problem[] {
  return [
    ...callsOf(description).flatMap(([at, call]) =>
      callProblems(call, description).map((message) => ({ at, message })),
    ),
    ...pathProblems(description),
    ...stringsIn(description).flatMap(([at, text]) => placeholderProblems(at, text, description)),
    ...proofProblems(description),
  ];
}

function callsOf({
  ask,
  handOver,
  marker,
  snapshot,
  needs = [],
}: Description): readonly [readonly string[], Call][] {
  const others: [readonly string[], Call | undefined][] = [
    [['handOver'], handOver],
    [['marker', 'write'], marker?.write],
    [['marker', 'read'], marker?.read],
    [['snapshot'], snapshot],
  ];
  return [
    ...Object.entries(ask).map(([name, call]): [readonly string[], Call] => [['ask', name], call]),
    ...needs.flatMap((need, at) =>
      (['list', 'test'] as const).map((key): [readonly string[], Call] => [
        ['needs', String(at), key],
        need[key],
      ]),
    ),
    ...others.filter((one): one is [readonly string[], Call] => one[1] !== undefined),
  ];
}

function callProblems(call: Call, { programs = {} }: Description): readonly string[] {
  const kinds = (['get', 'put', 'post', 'run'] as const).filter((kind) => kind in call);
  if (kinds.length !== 1) return ['needs exactly one of get, put, post and run'];
  const foreign = (call.run === undefined ? ['program'] : ['json', 'status']).filter((key) => key in call);
  if (foreign.length > 0) return [`${foreign.join(' and ')} cannot be combined with ${kinds.join('')}`];
  if (call.status?.some((status) => status >= 300 && status < 400) === true)
    return ['a redirect is not an answer of the member itself, so status cannot accept one'];
  return call.program === undefined || Object.hasOwn(programs, call.program)
    ? []
    : [`"programs" has no entry ${call.program}`];
}

function pathProblems(description: Description): readonly Problem[] {
  const { ask, version, leader, voters, position, member, same, healthy, requires = [] } = description;
  const paths = [
    ...stringsIn({ version, leader, voters, position, member, same }),
    ...stringsIn({ requires: requires.map(({ value }) => ({ value })) }),
    ...healthy.flatMap((row, index) =>
      Object.keys(row).map((path) => [['healthy', String(index), path], path] as const),
    ),
  ];
  return paths.flatMap(([at, path]) => {
    const [call = ''] = path.split(/[.[]/);
    return path === '{address}' || Object.hasOwn(ask, call)
      ? []
      : [{ at, message: `"ask" defines no call named ${call}` }];
  });
}

function placeholderProblems(
  at: readonly string[],
  text: string,
  description: Description,
): readonly Problem[] {
  const place = at.join('.');
  if (/^cautions|^requires\.\d+\.because$/.test(place)) return [];
  const allowed = ['address', 'host', 'port', ...ownPlaceholders(place, description)];
  // Safety rule: secrets are allowed only in HTTP headers and environment variables. Command arguments would show in the process list, and
  // URLs in access logs.
  const mayHaveSecrets = /^(http\.headers|programs\.[^.]+\.env)\./.test(place);
  return placeholdersIn(text).flatMap((name) => {
    if (/^secret\.[A-Za-z_]\w*$/.test(name))
      return mayHaveSecrets
        ? []
        : [{ at, message: "a secret may appear only in http.headers and in a program's env" }];
    const known = [...allowed, ...(mayHaveSecrets ? ['secret.VARIABLE'] : [])]
      .map((one) => `{${one}}`)
      .join(', ');
    return allowed.includes(name)
      ? []
      : [{ at, message: `{${name}} is not a valid placeholder here; use one of ${known}` }];
  });
}

function ownPlaceholders(place: string, { snapshot }: Description): readonly string[] {
  if (place.startsWith('healthy.')) return ['leader'];
  if (/^needs\.\d+\.test\./.test(place)) return ['item'];
  if (place.startsWith('handOver.')) return ['to'];
  if (place.startsWith('marker.write.')) return ['marker'];
  return place.startsWith('snapshot.inspect.') && snapshot?.run === undefined ? ['file'] : [];
}

function proofProblems(description: Description): readonly Problem[] {
  const { unproved = [], marker, snapshot } = description;
  const problems: Problem[] = proofs.flatMap((proof) => {
    if (proof in description !== unproved.includes(proof)) return [];
    const message =
      proof in description
        ? `${proof} is defined, so remove it from "unproved"`
        : `give ${proof}, or list it here to accept that it is not checked`;
    return [{ at: ['unproved'], message }];
  });
  if (marker !== undefined && !stringsIn(marker.write).some(([, text]) => text.includes('{marker}')))
    problems.push({ at: ['marker', 'write'], message: 'must write {marker}' });
  if (snapshot?.run !== undefined && snapshot.inspect === 'gzip')
    problems.push({ at: ['snapshot', 'inspect'], message: 'gzip needs a download; give a command' });
  return problems;
}
