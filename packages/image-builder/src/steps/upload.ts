import { quoted, UploadFailed, type UploadedFile } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import { lastLine } from '../machine/last-line.js';
import { describeEnd, succeeded, type Machine } from '../machine/machine.js';
import { networkVariables } from './apt.js';
import { contentOf, environmentFile, rootOnly, scriptFiles, type Provisioning } from './provision.js';
import { workDir } from './work-dir.js';

/** The time limit for looking up a few users and groups on a busy machine. */
const lookupSeconds = 60;

/** A file to upload, with the field of `image.ts` that declares it, such as `files[0]`. */
interface UploadRequest extends UploadedFile {
  readonly field: string;
}

/** Uploads the environment file, the scripts, the sources and the definition's files. */
export async function upload(machine: Machine, work: Provisioning): Promise<void> {
  const { loaded, sources } = work;
  const { definition } = loaded;
  await refuseUnknownOwners(machine, work);
  const means = [environmentFile(work, networkVariables(work)), ...scriptFiles(work, definition.provision)];
  const asked: UploadRequest[] = [
    ...sources.map(({ name, content }, index) => ({
      ...rootOnly,
      path: `${workDir}/sources/${name}`,
      content,
      field: `sources[${index}]`,
    })),
    ...definition.files.map(({ from, to, mode, owner }, index) => ({
      path: to,
      mode,
      owner,
      content: contentOf(loaded, from),
      field: `files[${index}]`,
    })),
  ];
  try {
    await machine.place([...means, ...asked], { signal: work.signal });
  } catch (cause) {
    const named = cause instanceof UploadFailed && asked.find(({ path }) => path === cause.path);
    if (!named) throw cause;
    throw refused(work, `${named.field}: ${cause.message}`, cause);
  }
}

/**
 * Checks that all file owners exist on the base image, since files are uploaded before scripts run. It is checked in advance because the
 * error from `chown` names neither the file nor the field.
 */
async function refuseUnknownOwners(machine: Machine, work: Provisioning): Promise<void> {
  const { files } = work.loaded.definition;
  const parts = (owner: string): readonly [user: string, group: string] => {
    const [user = '', group = ''] = owner.split(':');
    return [`user ${user}`, `group ${group}`];
  };
  const asked = [...new Set(files.flatMap(({ owner }) => parts(owner)))].filter((one) => !/ root$/.test(one));
  if (asked.length === 0) return;
  const script = asked.map((one) => {
    const [kind = '', name = ''] = one.split(' ');
    const known = kind === 'user' ? `id -u ${quoted(name)}` : `getent group ${quoted(name)}`;
    return `${known} >/dev/null 2>&1 || echo 'unknown ${one}'`;
  });
  const outcome = await machine.run(script.join('\n'), {
    deadlineSeconds: lookupSeconds,
    signal: work.signal,
  });
  if (!succeeded(outcome)) {
    const said = lastLine(outcome.tail);
    throw refused(
      work,
      `files: the lookup of their owners ${describeEnd(outcome.ended)}; last output: ${said}`,
    );
  }
  const said = outcome.tail.split('\n');
  for (const [index, { owner, to }] of files.entries()) {
    const missing = parts(owner).find((one) => said.includes(`unknown ${one}`));
    if (missing === undefined) continue;
    const why = `files are copied before the scripts run, so the script that creates it must chown ${to}`;
    throw refused(work, `files[${index}].owner: the base has no ${missing}: ${why}`);
  }
}

function refused({ loaded }: Provisioning, what: string, cause?: unknown): BuildRefused {
  const { name, version } = loaded.definition;
  return new BuildRefused('provisioning', `image.ts of ${name} ${version}: ${what}.`, { cause });
}
