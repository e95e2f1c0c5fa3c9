import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parties } from './waits.js';

/** Whose threads are looked for. */
export interface Sought {
  /** The process that carries the upgrade out. */
  readonly engine: number;
  readonly clients: number;
  /** Nodes by the ids of the containers that are their machines; none on AWS. */
  readonly machines: ReadonlyMap<string, string>;
  /** The programs of a machine that an answer depends on. */
  readonly programs: readonly string[];
}

interface Process {
  /** Of the container that it runs in; null: it runs on the host. */
  readonly container: string | null;
  readonly parent: number;
}

/**
 * Finds the threads that the answer to a client depends on. What containers run is seen in the host's /proc like everything else.
 * Of a process of Node.js the main thread alone counts, for it does all the work.
 */
export class ThreadFinder {
  readonly #root: string;
  #processes = new Map<number, Process>();

  /** `root`: where procfs is mounted. */
  constructor(root = '/proc') {
    this.#root = root;
  }

  /** The schedstats of the threads, each with whom it serves. Empty where there is no procfs. */
  find({ engine, clients, machines, programs }: Sought): ReadonlyMap<string, string> {
    const found = new Map<string, string>();
    const main = (pid: number, who: string): void => {
      found.set(join(this.#root, `${pid}/task/${pid}/schedstat`), who);
    };
    for (const [pid, { container, parent }] of this.#list()) {
      const node = container === null ? undefined : machines.get(container);
      if (pid === clients) main(pid, parties.clients);
      // A scenario may let another process carry the upgrade out.
      else if (pid === engine || (parent === engine && this.#isNode(pid))) main(pid, parties.engine);
      else if (node !== undefined && programs.includes(this.#program(pid)))
        for (const thread of this.#names(`${pid}/task`))
          found.set(join(this.#root, `${pid}/task/${thread}/schedstat`), node);
    }
    return found;
  }

  /** Where a process runs never changes, so it is read once; what it runs may. */
  #list(): ReadonlyMap<number, Process> {
    const pids = this.#names('').filter((name) => /^\d+$/.test(name));
    this.#processes = new Map(
      pids.map((name) => {
        const pid = Number(name);
        return [pid, this.#processes.get(pid) ?? this.#process(pid)];
      }),
    );
    return this.#processes;
  }

  #process(pid: number): Process {
    const [container = null] = /[0-9a-f]{64}/.exec(this.#text(`${pid}/cgroup`)) ?? [];
    // The program's name is in brackets and may hold anything: proc_pid_stat(5).
    const [, parent] = /\) \S (\d+)/.exec(this.#text(`${pid}/stat`)) ?? [];
    return { container, parent: Number(parent ?? 0) };
  }

  #isNode(pid: number): boolean {
    return /^(node|MainThread)/.test(this.#program(pid));
  }

  #program(pid: number): string {
    return this.#text(`${pid}/comm`).trim();
  }

  #names(folder: string): readonly string[] {
    try {
      return readdirSync(join(this.#root, folder));
    } catch {
      return [];
    }
  }

  #text(file: string): string {
    try {
      return readFileSync(join(this.#root, file), 'utf8');
    } catch {
      // It has ended meanwhile.
      return '';
    }
  }
}
