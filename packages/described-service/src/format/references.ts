import { errorMessage } from '@moult/rolling-upgrade/internal';
import { creationProblems } from './creation-problems.js';
import { type Call, changePoints, type Description, isPlain, proofs, sections } from './description.js';
import { checkExpression } from './expression.js';
import { keyValueProblems } from './key-value.js';
import { overrideProblems } from './overrides.js';
import { isPath } from './path.js';
import { peerRemovalProblems } from './peer-removal.js';
import { placeholdersIn, stringsIn } from './placeholders.js';
import { isScriptPlace } from './script-files.js';
import { workloadProblems } from './workload.js';

/** A mistake in a YAML service description, and the path of the key where it is. */
export interface Problem {
  readonly at: readonly string[];
  readonly message: string;
}

/** The keys that hold a call, a condition, a value, a list and plain text. */
const callPlace =
  /^(((safeToStop(\.fromPeer)?|caughtUp|safeToUpgrade|progress|data|finalize|removePeer)\.)?ask\.[^.]+|needs\.\d+\.(list|test)|(onlyCopies|overrides\.\d+)\.list|handOver|snapshot|(marker|keyValue)\.\w+|finalize\.call|removePeer\.(call|stepDown)|(before|after)\w+\.[^.]+(\.save|\.undo)?)$/;
const conditionPlace =
  /^(healthy\.\d+|roles\..+|starting|finalize\.done|\w+(\.fromPeer)?\.checks\.\d+\.that)$/;
const valuePlace =
  /^(version|leader|position|member|same|removePeer\.id|(voters|nonVoters|members|directories|needs\.\d+\.items)\.\d+|(requires\.\d+|(marker|keyValue)\.read|before\w+\.[^.]+\.save)\.value|\w+(\.fromPeer)?\.checks\.\d+\.show|finalize\.levels\..+|overrides\.\d+\.values|data\.summary|progress\.measures\.\d+\.(falls|rises))$/;
const listPlace = /^(safeToStop\.downtime\.\d+|onlyCopies)\.items$/;
const textPlace =
  /^((cautions|noQuorum)\.\d+|(requires|safeToStop\.downtime)\.\d+\.because|\w+(\.fromPeer)?\.checks\.\d+\.otherwise|overrides\.\d+\.(source|remedy)|progress\.measures\.\d+\.unit)$/;

/** Checks the cross-references of a description that has passed the schema. Pure. */
export function referenceProblems(description: Description): readonly Problem[] {
  const problemsAt = (at: readonly string[], messages: readonly string[]): Problem[] =>
    messages.map((message) => ({ at, message }));
  return [
    ...shapeProblems(description),
    ...findCalls(description).flatMap(([at, call]) => problemsAt(at, callProblems(call, description))),
    ...description.healthy.flatMap((row, index) =>
      (typeof row === 'string' ? [] : Object.keys(row)).flatMap((path) =>
        problemsAt(
          ['healthy', String(index), path],
          valueProblems(path, variablesAt(['healthy'], description)),
        ),
      ),
    ),
    ...stringsIn(description)
      .filter(([at]) => at[0] !== 'create' && !isScriptPlace(at))
      .flatMap(([at, text]) => problemsAt(at, textProblems(at, text, description))),
    ...creationProblems(description),
    ...workloadProblems(description),
    ...keyValueProblems(description),
    ...overrideProblems(description),
    ...peerRemovalProblems(description),
    ...loginProblems(description),
    ...changeProblems(description),
    ...proofProblems(description),
  ];
}

/** A service has either one leader among its voters, or only members. */
function shapeProblems(description: Description): readonly Problem[] {
  const hasLeader = 'leader' in description;
  const required = hasLeader ? ['electionTimeout', 'voters', 'position'] : ['members'];
  const foreign = hasLeader
    ? ['members']
    : ['voters', 'nonVoters', 'position', 'positionStep', 'handOver', 'snapshot'];
  const kind = `a service ${hasLeader ? 'with' : 'without'} "leader"`;
  return [
    ...required
      .filter((key) => !(key in description))
      .map((key) => ({ at: [key], message: `is missing, and ${kind} needs it` })),
    ...foreign
      .filter((key) => key in description)
      .map((key) => ({ at: [key], message: `does not apply to ${kind}` })),
    ...(Object.values(description.ask).some(isPlain)
      ? []
      : [
          {
            at: ['ask'],
            message: 'needs a call without shared and when, which shows that the member itself is up',
          },
        ]),
  ];
}

function loginProblems({ http: { basic, headers = {} } = {} }: Description): readonly Problem[] {
  const header = Object.keys(headers).find((name) => name.toLowerCase() === 'authorization');
  if (basic === undefined || header === undefined) return [];
  return [{ at: ['http', 'basic'], message: `cannot be combined with the header ${header}` }];
}

function findCalls(value: unknown, at: readonly string[] = []): readonly [readonly string[], Call][] {
  if (typeof value !== 'object' || value === null) return [];
  const inner = Object.entries(value).flatMap(([key, one]) => findCalls(one, [...at, key]));
  return callPlace.test(at.join('.')) ? [[at, value], ...inner] : inner;
}

function callProblems(call: Call, { programs = {} }: Description): readonly string[] {
  const kinds = (['get', 'put', 'post', 'delete', 'run'] as const).filter((kind) => kind in call);
  if (kinds.length !== 1) return ['needs exactly one of get, put, post, delete and run'];
  const foreign = (call.run === undefined ? ['program', 'input', 'exit'] : ['json', 'status']).filter(
    (key) => key in call,
  );
  if (foreign.length > 0) return [`${foreign.join(' and ')} cannot be combined with ${kinds.join('')}`];
  if ('as' in call && 'match' in call) return ['as cannot be combined with match'];
  if (call.status?.some((status) => status >= 300 && status < 400) === true)
    return ['a redirect is not an answer of the member itself, so status cannot accept one'];
  return call.program === undefined || Object.hasOwn(programs, call.program)
    ? []
    : [`"programs" has no entry ${call.program}`];
}

function textProblems(at: readonly string[], text: string, description: Description): readonly string[] {
  const place = at.join('.');
  const option = callPlace.test(at.slice(0, -1).join('.')) ? at.at(-1) : undefined;
  if (option === 'match') return patternProblems(text);
  if (option === 'when' || conditionPlace.test(place)) {
    const mistake = checkExpression(
      text,
      variablesAt(option === 'when' ? ['when'] : at, description),
      'bool',
    );
    return mistake === undefined ? [] : [`must be a condition in CEL: ${mistake}`];
  }
  if (textPlace.test(place)) return [];
  if (listPlace.test(place)) return listProblems(text, variablesAt(at, description));
  if (!valuePlace.test(place)) return placeholderProblems(at, text, description);
  const isComplete = /^(marker|keyValue)\./.test(place)
    ? isPath(text)
    : /^(voters|members)\.\d+\{address\}$/.test(place + text);
  return isComplete ? [] : valueProblems(text, variablesAt(at, description));
}

function listProblems(source: string, variables: readonly string[]): readonly string[] {
  const mistake = checkExpression(source, variables, 'dyn');
  return mistake === undefined ? [] : [`must be a list in CEL: ${mistake}`];
}

function patternProblems(pattern: string): readonly string[] {
  try {
    const { source } = new RegExp(pattern);
    return /\(\?<\w+>/.test(source) ? [] : ['needs a named group such as (?<id>\\d+)'];
  } catch (error) {
    return [errorMessage(error)];
  }
}

function variablesAt([key = '', inner]: readonly string[], description: Description): readonly string[] {
  if (key === 'safeToStop' && inner === 'fromPeer')
    return [...Object.keys(description.safeToStop?.fromPeer?.ask ?? {}), 'created'];
  if (key === 'removePeer' && inner === 'id') return [...variablesOfKey('voters', description), 'peer'];
  return variablesOfKey(key === 'starting' ? 'when' : key, description);
}

function variablesOfKey(key: string, description: Description): readonly string[] {
  if (key === 'needs') return ['list', 'answer'];
  if (/^(marker|keyValue|before|onlyCopies|overrides)/.test(key)) return ['answer'];
  const section = [...sections, 'progress' as const].find((one) => one === key);
  const calls = Object.entries({ ...description.ask, ...(section && description[section]?.ask) });
  const names = calls.flatMap(([name, call]) => (key !== 'when' || isPlain(call) ? name : []));
  return [
    ...names,
    'address',
    'created',
    ...(['when', 'version'].includes(key) ? [] : ['version', 'series']),
  ];
}

function valueProblems(source: string, variables: readonly string[]): readonly string[] {
  if (!isPath(source)) {
    const mistake = checkExpression(source, variables, 'dyn');
    return mistake === undefined ? [] : [`must be a path, or an expression in CEL: ${mistake}`];
  }
  const [call = ''] = source.split(/[.[]/);
  if (variables.includes(call)) return [];
  return [
    variables.includes('address')
      ? `"ask" defines no call named ${call}`
      : `must begin with ${variables[0] ?? ''}`,
  ];
}

function placeholderProblems(
  at: readonly string[],
  text: string,
  description: Description,
): readonly string[] {
  const place = at.join('.');
  const allowed = ['address', 'host', 'port', ...ownPlaceholders(place, description)];
  // Safety rule: secrets are allowed only in HTTP headers and environment variables. Command arguments would show in the process list, and
  // URLs in access logs.
  const mayHaveSecrets = /^(http\.(headers|basic)|programs\.[^.]+\.env)\./.test(place);
  return placeholdersIn(text).flatMap((name) => {
    if (/^secret\.[A-Za-z_]\w*$/.test(name))
      return mayHaveSecrets ? [] : "a secret may appear only in http.headers, http.basic and a program's env";
    const known = [...allowed, ...(mayHaveSecrets ? ['secret.VARIABLE'] : [])]
      .map((one) => `{${one}}`)
      .join(', ');
    return allowed.includes(name) ? [] : `{${name}} is not a valid placeholder here; use one of ${known}`;
  });
}

function changeProblems(description: Description): readonly Problem[] {
  const changes = changePoints.flatMap(([key]) =>
    Object.entries(description[key] ?? {}).map(([name, call]) => ({ key, name, call })),
  );
  return changes.flatMap(({ key, name, call }, index) => {
    const at = [key, name];
    if (changes.findIndex((one) => one.name === name) < index)
      return { at, message: 'another call has this name' };
    const restores = stringsIn(call.undo).some(([, text]) => text.includes('{saved}'));
    return restores === 'save' in call
      ? []
      : { at, message: 'save and an undo with {saved} need each other' };
  });
}

/** The placeholders that only some places have. */
const placeholdersByPlace: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^healthy\./, ['leader']],
  [/^needs\.\d+\.test\./, ['item']],
  [/^before\w+\.[^.]+\.undo\./, ['saved']],
  [/^finalize\.(call\.|change)/, ['version', 'series']],
  [/^onlyCopies\.list\./, ['rejoiningAddress', 'rejoiningId']],
  [/^handOver\./, ['to']],
  [/^marker\.write\./, ['marker']],
  [/^keyValue\.write\./, ['key', 'value']],
  [/^keyValue\./, ['key']],
];

function ownPlaceholders(place: string, { snapshot, member, removePeer }: Description): readonly string[] {
  if (place.startsWith('removePeer.call.'))
    return removePeer?.id === undefined ? ['peer'] : ['peer', 'peerId'];
  if (place.startsWith('safeToStop.fromPeer.ask.') && member !== undefined) return ['healthyIds'];
  if (place.startsWith('snapshot.inspect.') && snapshot?.run === undefined) return ['file'];
  return placeholdersByPlace.find(([pattern]) => pattern.test(place))?.[1] ?? [];
}

function proofProblems(description: Description): readonly Problem[] {
  const { unproved = [], marker, snapshot } = description;
  const problems: Problem[] = proofs.flatMap((proof) => {
    const isGiven = proof === 'marker' ? marker?.read !== undefined : proof in description;
    if (isGiven !== unproved.includes(proof)) return [];
    const message = isGiven
      ? `${proof} is defined, so remove it from "unproved"`
      : `give ${proof === 'marker' ? 'marker with read' : proof}, or list it here to accept that it is not checked`;
    return [{ at: ['unproved'], message }];
  });
  if (marker !== undefined && !stringsIn(marker.write).some(([, text]) => text.includes('{marker}')))
    problems.push({ at: ['marker', 'write'], message: 'must write {marker}' });
  if (snapshot?.run !== undefined && snapshot.inspect === 'gzip')
    problems.push({ at: ['snapshot', 'inspect'], message: 'gzip needs a download; give a command' });
  return problems;
}
