import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import {
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

/** The text of the image's program `run-as`. */
export const runAsText: string = readFileSync(
  join(import.meta.dirname, '../../node/files/lib/run-as'),
  'utf8',
);

/** Replaces `setpriv` and `runuser`: it closes the descriptor of the root folder, and names the user in `RUNS_AS`. */
const dropPrivileges = `#!/bin/sh
while case $1 in -*) ;; *) false ;; esac; do
  case $1 in --reuid=*) user=\${1#*=} ;; --reuid | -u) shift; user=$1 ;; --regid) shift ;; esac
  shift
done
if [ "$1 $2 $3" = 'env -i -C' ]; then shift 4; set -- env -i -C / RUNS_AS="$user" "$@"; fi
RUNS_AS=$user exec "$@" 7<&-
`;

/**
 * Files that a script can reach as root, but not after it has switched to a service's user. It needs no privileges: links lead there
 * through an inherited file descriptor, which the fake `setpriv` closes.
 */
export class RootFolder {
  readonly #path: string;
  readonly #programs: string;

  /** Uses `root-only` and `bin` inside a temporary folder, which the caller removes. */
  constructor(folder: string) {
    this.#path = join(folder, 'root-only');
    this.#programs = join(folder, 'bin');
    for (const path of [this.#path, this.#programs]) mkdirSync(path, { recursive: true });
    const programs = {
      setpriv: dropPrivileges,
      runuser: dropPrivileges,
      id: '#!/bin/sh\ncase $1 in -u) echo 0 ;; *) echo root ;; esac\n',
    };
    for (const [name, text] of Object.entries(programs))
      writeFileSync(join(this.#programs, name), text, { mode: 0o755 });
  }

  /** Creates a file of root. */
  write(name: string, text: string): void {
    mkdirSync(dirname(join(this.#path, name)), { recursive: true });
    writeFileSync(join(this.#path, name), text, { mode: 0o600 });
  }

  /** Plants a link at an absolute path, to a file or folder of root. */
  plantLink(path: string, name: string): void {
    mkdirSync(dirname(path), { recursive: true });
    symlinkSync(`/proc/self/fd/7/${name}`, path);
  }

  /** The mode and content of every file of root, by its name. */
  read(): Readonly<Record<string, string>> {
    const names = readdirSync(this.#path, { recursive: true, encoding: 'utf8' });
    return Object.fromEntries(
      names.map((name) => {
        const path = join(this.#path, name);
        const stat = statSync(path);
        return [name, `${stat.mode.toString(8)} ${stat.isFile() ? readFileSync(path, 'utf8') : ''}`];
      }),
    );
  }

  /** Runs a program as the simulated root, with `bin` first on its PATH. */
  run(program: string, words: readonly string[]): SpawnSyncReturns<string> {
    const descriptor = openSync(this.#path, 'r');
    try {
      return spawnSync(program, words, {
        encoding: 'utf8',
        env: { PATH: `${this.#programs}:${process.env['PATH'] ?? ''}` },
        stdio: ['ignore', 'pipe', 'pipe', 'ignore', 'ignore', 'ignore', 'ignore', descriptor],
      });
    } finally {
      closeSync(descriptor);
    }
  }
}
