import type { AdoptableService } from '../cluster/services.js';
import type { Finding } from './finding.js';
import { withoutSecrets } from './script-harms.js';
import { commandLines } from './user-data-commands.js';
import { type GuardedLine, guardedLines } from './user-data-lines.js';

/** Matches a command that fetches a file. */
const download = /\b(curl|wget|s3\s+(cp|sync)|s3api\s+get-object|git\s+clone)\b/;

/** Matches a command that installs a package. */
const installation =
  /\b((apt|apt-get|yum|dnf|zypper|snap|pip3?)\s(.*\s)?(install|upgrade|downgrade)|dpkg\s+-i|rpm\s+-\w*[iU]\w*)\s/;

/** Matches a download that is a release: an archive, a package, or an address in a variable. */
const release = /\.(tar|tgz|zip|deb|rpm)\b|\/releases?\/|\$\{?\w*url/i;

/** Matches what follows a service's name in that of another program. */
const otherProgram = '[a-z]*[-_](exporter|template|client|cli|tools|shell|mongosh|common)|ctl';

/** Warns if user data installs a known service, because it does so again on a new root volume, over the image's version. Pure. */
export function judgeInstallations(text: string, services: readonly AdoptableService[]): readonly Finding[] {
  const lines = guardedLines(commandLines(text)).map((line) => line.text);
  return services.flatMap(({ name }): readonly Finding[] => {
    const named = new RegExp(`(?<![a-z])${RegExp.escape(name)}(?!${otherProgram})`, 'i');
    const installs = (line: string): boolean =>
      installation.test(line) || (download.test(line) && release.test(line));
    const line = lines.find((one) => installs(one) && named.test(one));
    if (line === undefined) return [];
    return [
      {
        kind: 'warning',
        says: `user data installs ${name}: "${withoutSecrets(line)}".`,
        next: "That runs again on a new root volume, and may replace the image's version: remove it, or make it install the same version.",
      },
    ];
  });
}

/** Warns if user data downloads and runs a script, which Moult cannot inspect. Pure. */
export function judgeDownloads(text: string, lines: readonly GuardedLine[]): readonly Finding[] {
  const commands = lines.map((line) => line.text);
  const line = commands.find((one, at) => runsDirectly(one) || isRunLater(one, commands.slice(at + 1)));
  const what = /^#include/m.test(text) ? '#include' : line;
  if (what === undefined) return [];
  return [
    {
      kind: 'warning',
      says: `user data runs a downloaded script: "${withoutSecrets(what)}".`,
      next: 'That runs again on a new root volume: it must neither format the data disk nor form a new cluster.',
    },
  ];
}

function runsDirectly(line: string): boolean {
  if (/\b(ansible-pull|chef-client|chef-solo|puppet\s+agent|salt-call)\b/.test(line)) return true;
  return (
    download.test(line) &&
    /\|\s*(sudo\s+(-\S+\s+)*)?(\w*\/)*(ba|da|z|k)?sh\b|\b((ba|da|z|k)?sh|eval|source)\s.*[<$]\(/.test(line)
  );
}

/** Whether a line fetches a file, or a folder, that it or one of the later lines executes. */
function isRunLater(line: string, later: readonly string[]): boolean {
  const [fetching = '', ...rest] = line.slice(Math.max(0, line.search(download))).split(/&&|;/);
  if (!download.test(fetching)) return false;
  const words = fetching.split(/\s+/).filter((word) => /[/.$]/.test(word));
  const names = words
    .map((word) => word.replaceAll(/^.*\/(?=.)|\.git$|["'/]/g, ''))
    .filter((name) => name.length > 2);
  return [...rest, ...later.flatMap((one) => one.split(/&&|\|\||;/))].some((command) =>
    findProgram(command)
      .split('/')
      .some((part) => names.includes(part)),
  );
}

/** The file that a command executes, directly or through an interpreter. */
function findProgram(command: string): string {
  const prefix =
    /^\s*(- )?((sudo|exec|\w+=\S*|(\S*\/)?(\w{0,2}sh|python3?|ansible-playbook)|source|\.|-\S+)\s+)*/;
  return (command.replace(prefix, '').split(/\s/)[0] ?? '').replaceAll(/["']/g, '');
}
