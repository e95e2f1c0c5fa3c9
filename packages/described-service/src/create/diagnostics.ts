import type { LogSignature, UnitDiagnostics } from '@moult/service';
import type { Creation } from '../format/creation.js';

/** The lines with which the image's own scripts report a failure. */
const ownLine = String.raw`^(create\.[a-z.]+ failed|prepare-node: )`;

/** A word for an error counts only if no harmless level precedes it, because informational lines often mention errors. */
const errorLine = String.raw`^((?!\b(trace|debug|info|inf|notice|warn|warning)\b).)*?(\b(error|fatal|panic|err|ftl)\b|Exception\b)`;

/** Safety rule: damage comes last, because a service may also report a bad setting or another version's data as damage. */
const causes = [
  ['badSetting', 'bad-setting', 'it rejects its settings'],
  ['wrongVersion', 'wrong-version', 'its version cannot use the data'],
  ['damagedData', 'damaged-data', 'its data is damaged'],
] as const;

const lostData: LogSignature = {
  pattern: /^prepare-node: the data directory of \S+ is empty/,
  kind: 'damaged-data',
  message: 'it has lost its data',
};

/** How to read the log of a described service, according to its `create.log`. Pure. */
export function buildDiagnostics(unit: string, log: Creation['log'] = {}): UnitDiagnostics {
  const signatures = causes.flatMap(([key, kind, message]): readonly LogSignature[] => {
    const texts = log[key];
    return texts === undefined ? [] : [{ pattern: toPattern(texts), kind, message }];
  });
  return {
    unit,
    ...(log.ready !== undefined && { ready: toPattern([log.ready]) }),
    error: new RegExp(`${ownLine}|${errorLine}`, 'i'),
    signatures: [...signatures, lostData],
  };
}

/** Matches a line that contains one of the texts, in which `*` stands for any characters. */
function toPattern(texts: readonly string[]): RegExp {
  const escape = (part: string): string => part.replaceAll(/[\\^$.+?()[\]{}|]/g, String.raw`\$&`);
  return new RegExp(texts.map((text) => text.split('*').map(escape).join('.*')).join('|'));
}
