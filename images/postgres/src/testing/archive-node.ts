import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { RootFolder, runAsText } from '@moult/guest-files/internal/root-folder';

const images = join(import.meta.dirname, '../..');

const metadata = `die() { echo "$*" >&2; exit 1; }
await_imds() { :; }
imds_known() { echo region; }
required() { echo orders; }`;

/**
 * The script `archive` in a temporary folder, with fake programs. Files there control them: `s3-down`, `volume-full`, `standby`, and `unit`
 * with the state of the recovery's unit. The file `calls` lists the calls of pgBackRest and systemd-run.
 */
export class ArchiveNode implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'moult-archive-'));
  readonly root: RootFolder = new RootFolder(this.#folder);

  constructor() {
    const here = this.#folder;
    const sources = readdirSync(join(images, 'cluster/archive')).map((name) => `cluster/archive/${name}`);
    for (const source of [...sources, 'recipe/files/lib/postgres-data.sh']) {
      const text = readFileSync(join(images, source), 'utf8')
        .replaceAll(/\/(?=run\/|var\/lib\/moult\/|etc\/ssl\/)/g, `${here}/`)
        .replaceAll('/usr/lib/moult', `${here}/lib`)
        .replaceAll('/usr/bin/psql', 'psql');
      this.write(source.replace(/.*\//, 'lib/'), text);
    }
    const programs = {
      'lib/pgbackrest': `echo "$*" >>${here}/calls; [ ! -e ${here}/s3-down ] || { echo 'ERROR: denied' >&2; exit 39; }`,
      'bin/df': `echo; [ -e ${here}/volume-full ] && echo 'a 100 90 10' || echo 'a 100 10 90'`,
      'bin/psql': `[ -e ${here}/standby ] && echo t`,
      'bin/systemctl': `[ "$1" = "is-$(cat ${here}/unit 2>/dev/null)" ]`,
      'bin/systemd-run': `echo "$*" >>${here}/calls; cat ${here}/run/moult-recovery.* >${here}/unit-input`,
      'bin/install': 'for last; do :; done; [ "$1" != -d ] || mkdir -p "$last"',
    };
    for (const [name, code] of Object.entries(programs)) this.write(name, `#!/bin/sh\n${code}\n`);
    this.write('lib/run-as', runAsText);
    this.write('lib/metadata.sh', metadata);
    this.write('lib/sigv4.sh', 'endpoint_of() { echo https://s3; }');
    this.write('run/postgres-archive/settings', 'days=14 hours=24');
    this.write('run/postgres-archive/pgbackrest.conf', 'own configuration');
    mkdirSync(this.path('run/postgres-archive/work'));
  }

  path(name: string): string {
    return join(this.#folder, name);
  }

  write(name: string, text = ''): void {
    mkdirSync(dirname(this.path(name)), { recursive: true });
    writeFileSync(this.path(name), text, { mode: 0o755 });
  }

  /** The text of a file, or null if it is absent. */
  read(name: string): string | null {
    return existsSync(this.path(name)) ? readFileSync(this.path(name), 'utf8') : null;
  }

  /** Runs shell code as the simulated root, in `/`. `$archive` is the script. */
  run(code: string): { readonly status: number | null; readonly said: string } {
    const { status, stdout, stderr } = this.root.run('sh', [
      '-c',
      `cd /; archive=${this.path('lib/archive')}; ${code}`,
    ]);
    return { status, said: stdout + stderr };
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true });
  }
}
