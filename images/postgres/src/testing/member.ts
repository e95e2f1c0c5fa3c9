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

const scripts = join(import.meta.dirname, '../../recipe/files/lib');

const metadata = `say() { echo "$*" >&2; }
die() { say "$*"; exit 1; }
await_imds() { :; }
imds_login() { :; }
required() { case $1 in node) echo pg-1 ;; cluster) echo orders ;; members) echo pg-1=10.0.1.16,pg-2=10.0.2.16 ;; esac; }
`;

/** A fake etcdctl that stores each key as a file. Its transactions support only what the scripts use. */
const etcdctl = `#!/bin/sh
store=FOLDER/etcd prefix='' names='' words=''
while [ $# -gt 0 ]; do
  case $1 in
  --prefix) prefix='*' ;;
  --keys-only) names=yes ;;
  --print-value-only) ;;
  --*) shift ;;
  *) words="$words $1" ;;
  esac
  shift
done
set -- $words
text() { cat "$store$1" 2>/dev/null; }
put() { mkdir -p "$store\${1%/*}" && cat >"$store$1"; }
case $1 in
get | del)
  find "$store" -type f | while read -r file; do
    key=\${file#"$store"}
    case $key in $2$prefix) ;; *) continue ;; esac
    if [ "$1" = del ]; then rm "$file"; elif [ -n "$names" ]; then echo "$key"; else text "$key"; echo; fi
  done
  ;;
put) put "$2" ;;
txn)
  answer=SUCCESS
  while read -r line && [ -n "$line" ]; do
    key=\${line#*'("'} wanted=\${line##*'= "'}
    key=\${key%%'"'*}
    case $line in
    create*) [ ! -e "$store$key" ] ;;
    value*) [ "$(text "$key")" = "\${wanted%'"'}" ] ;;
    esac || answer=FAILURE
  done
  while read -r act key value && [ -n "$act" ]; do
    [ $answer = SUCCESS ] || continue
    if [ "$act" = del ]; then rm -f "$store$key"; else printf %s "$value" | put "$key"; fi
  done
  echo $answer
  ;;
esac
`;

/** One member's files in a temporary folder, with fake programs that record their arguments. */
export class Member {
  readonly #folder = mkdtempSync(join(tmpdir(), 'postgres-member-'));
  readonly #program: string;
  readonly root = new RootFolder(this.#folder);

  /**
   * `data` has the text of each file by its path below PostgreSQL's data folder. `postgres` is shell code that replaces PostgreSQL's
   * programs, in which `$data` is that folder.
   */
  constructor(
    data: Readonly<Record<string, string>>,
    etcd: Readonly<Record<string, string>> = {},
    postgres = 'exit 1',
  ) {
    const recordUser = `#!/bin/sh\necho "\${0##*/} \${RUNS_AS:-root}" >>${this.#folder}/users\n`;
    this.#program = `${recordUser}data=${this.path('')}\n${postgres}\n`;
    const programs = {
      etcdctl: etcdctl.replace('FOLDER', this.#folder),
      psql: this.#program,
      install: '#!/bin/sh\nfor last; do :; done\nmkdir -p "$last"\n',
      patronictl: `${recordUser}echo "$*" >>${this.#folder}/asked\n`,
      systemctl: `#!/bin/sh\necho "$*" >>${this.#folder}/asked\n`,
      ...Object.fromEntries(
        ['chown', 'chgrp', 'sync', 'sleep', 'journalctl', 'systemd-run'].map((name) => [name, '#!/bin/sh\n']),
      ),
    };
    for (const [name, text] of Object.entries(programs)) this.#write(`bin/${name}`, text, 0o755);
    // A fake control file has the cluster's state, and optionally the location of its checkpoint on a second line.
    const labels = '1s/^/Database cluster state: /; 2s/^/Latest checkpoint location: /';
    const controldata = `${recordUser}sed "${labels}" "$1/global/pg_control"\n`;
    for (const major of ['15', '17']) {
      this.#write(`postgresql/${major}/bin/pg_controldata`, controldata, 0o755);
      this.#write(`postgresql/${major}/bin/postgres`, this.#program, 0o755);
    }
    for (const name of readdirSync(scripts)) this.#write(`lib/${name}`, this.#here(name), 0o755);
    this.#write('lib/apply-settings', this.#here('../../../cluster/apply-settings'), 0o755);
    this.#write('lib/run-as', runAsText, 0o755);
    this.#write('lib/settings.json', '{"work_mem":"8MB"}');
    this.#write('lib/metadata.sh', metadata);
    this.#write('lib/service-address', '10.0.1.16\n');
    for (const name of ['superuser', 'replication', 'api']) this.#write(`secrets/${name}-password`, 'secret');
    this.#write('run/patroni.json', '{}');
    mkdirSync(join(this.#folder, 'etcd'));
    for (const [key, text] of Object.entries(etcd)) this.#write(`etcd${key}`, text);
    for (const [path, text] of Object.entries(data)) this.#write(`data/postgres/${path}`, text);
  }

  /** Makes these major versions available for a conversion. */
  installVersions(...majors: readonly string[]): void {
    for (const major of majors)
      for (const name of ['initdb', 'pg_ctl', 'pg_upgrade', 'postgres'])
        this.#write(`postgresql/${major}/bin/${name}`, this.#program, 0o755);
  }

  /** The absolute path of a file in PostgreSQL's data folder. */
  path(name: string): string {
    return join(this.#folder, 'data/postgres', name);
  }

  /** Replaces a file, named relative to the data folder, by a link to a file of root. */
  plantLink(name: string, target: string): void {
    rmSync(this.path(name), { recursive: true, force: true });
    this.root.plantLink(this.path(name), target);
  }

  /** The programs of PostgreSQL and Patroni that have run, each with its user. */
  get users(): readonly string[] {
    return [...new Set(this.read('../../users')?.split('\n'))].sort();
  }

  /** Replaces a program on the member's PATH with these shell commands. */
  replaceProgram(name: string, commands: string): void {
    this.#write(`bin/${name}`, `#!/bin/sh\n${commands}\n`, 0o755);
  }

  /** Runs a script of the image. */
  run(
    script: string,
    ...words: readonly string[]
  ): { readonly status: number | null; readonly said: string } {
    const ran = this.root.run(join(this.#folder, 'lib', script), words);
    return { status: ran.status, said: ran.stderr };
  }

  /** The content of a file in PostgreSQL's data folder, or null if it does not exist. */
  read(path: string): string | null {
    const whole = this.path(path);
    return existsSync(whole) ? readFileSync(whole, 'utf8').trim() : null;
  }

  /** The value of every key in etcd. */
  get etcd(): Readonly<Record<string, string>> {
    const store = join(this.#folder, 'etcd');
    const files = readdirSync(store, { recursive: true, withFileTypes: true }).filter((one) => one.isFile());
    return Object.fromEntries(
      files.map(({ parentPath, name }) => {
        const path = join(parentPath, name);
        return [path.slice(store.length), readFileSync(path, 'utf8')];
      }),
    );
  }

  /** The recorded calls of patronictl and systemctl. */
  get asked(): string {
    const path = join(this.#folder, 'asked');
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true });
  }

  #here(name: string): string {
    return readFileSync(join(scripts, name), 'utf8')
      .replaceAll(/\/usr\/lib\/moult|\/run\/moult/g, `${this.#folder}/lib`)
      .replaceAll('/usr/lib/postgresql', `${this.#folder}/postgresql`)
      .replaceAll('/run/postgres', `${this.#folder}/run`)
      .replaceAll('/run/etcd/secrets', `${this.#folder}/secrets`)
      .replaceAll('/var/lib/moult/data', `${this.#folder}/data`);
  }

  #write(path: string, text: string, mode = 0o644): void {
    const whole = join(this.#folder, path);
    mkdirSync(dirname(whole), { recursive: true });
    writeFileSync(whole, text, { mode });
  }
}
