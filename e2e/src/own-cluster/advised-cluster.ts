import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import type { ProblemKind } from '@moult/rolling-upgrade/internal';
import type { ServiceDefinition } from '@moult/service';
import { expect, vi } from 'vitest';
import { z } from 'zod';
import { builtMoult, type TeamFolder } from './team-folder.js';

const problem = z.object({ kind: z.string(), message: z.string() });
const nodeSchema = z.object({ node: z.string(), role: z.string(), problems: z.array(problem).default([]) });
const statusSchema = z.object({ cluster: z.object({ nodes: z.array(nodeSchema) }) });

/** The result of `status`, its text, and the arguments of the `next:` line. */
type Status = z.infer<typeof statusSchema>['cluster'] & { readonly said: string; readonly next: string };

/** A service needs a few attempts before it counts as failing, and Cassandra starts slowly. */
const slowly = { timeout: 240_000, interval: 1_000 };

/** The cluster `dev`, whose operator does only what Moult prints. */
export class AdvisedCluster {
  readonly service: ServiceDefinition;
  readonly lab: Laboratory;
  readonly team: TeamFolder;
  /** The text of every `status` so far. */
  readonly printed: string[] = [];
  readonly #acknowledged = new Map<string, string>();

  constructor(service: ServiceDefinition, lab: Laboratory, team: TeamFolder) {
    this.service = service;
    this.lab = lab;
    this.team = team;
  }

  /** Runs `moult` in a shell, as if the line were pasted, and expects the exit code. */
  async paste(line: string, expected: number | 'any' = 0): Promise<string> {
    // The words are passed again, because they select the policy that the command is compared with.
    const { code, said } = await this.team.run(
      'sh',
      '-c',
      `"$0" "$1" ${line}`,
      process.execPath,
      builtMoult,
      ...line.split(' '),
    );
    process.stdout.write(`${new Date().toISOString()} moult ${line}\n${said}\n`);
    if (expected !== 'any') expect(code, said).toBe(expected);
    return said;
  }

  async readStatus(): Promise<Status> {
    const said = await this.paste('status dev --json >status.json');
    this.printed.push(said);
    const json: unknown = JSON.parse(await readFile(join(this.team.path, 'status.json'), 'utf8'));
    return { ...statusSchema.parse(json).cluster, said, next: findNext(said) };
  }

  /** The nodes, with the leader first. */
  async listNodes(): Promise<readonly string[]> {
    const { nodes } = await this.readStatus();
    const rank = ({ role }: (typeof nodes)[number]): number => (role === 'leader' ? 0 : 1);
    return nodes.toSorted((one, other) => rank(one) - rank(other)).map(({ node }) => node);
  }

  /** Waits until `status` gives this cause for exactly these nodes, in its JSON and its text. */
  async awaitCause(nodes: readonly string[], kind: ProblemKind, message: RegExp): Promise<Status> {
    return vi.waitFor(async () => {
      const status = await this.readStatus();
      const affected = status.nodes.filter(({ problems }) => problems[0]?.kind === kind);
      expect(affected.map(({ node }) => node)).toEqual(nodes.toSorted());
      for (const node of nodes)
        expect(status.said).toMatch(new RegExp(`^${node} is unhealthy: .*${message.source}`, 'm'));
      return status;
    }, slowly);
  }

  /** Waits until `status` prints a text. */
  async awaitText(text: RegExp): Promise<Status> {
    return vi.waitFor(async () => {
      const status = await this.readStatus();
      expect(status.said).toMatch(text);
      return status;
    }, slowly);
  }

  /** Runs the advised command, which must be `command`, and confirms its prompt. */
  async follow(next: string, command: string, expected = 0): Promise<string> {
    expect(next.split(' ')[0]).toBe(command);
    return this.paste(next.includes(' -- ') ? next : `${next} --yes`, expected);
  }

  /** Writes a key every second during `work`. Then expects a healthy cluster that has every acknowledged write. */
  async writeDuring(work: () => Promise<unknown>): Promise<void> {
    const stopping = new AbortController();
    await using opened = await this.lab.openForObservation();
    const members = clusterValues(this.service, opened.reach);
    const write = async (): Promise<void> => {
      const key = `moult/diagnosis/${String(Date.now())}`;
      await members.write(new Map([[key, 'kept']]));
      this.#acknowledged.set(key, 'kept');
    };
    await write();
    const writing = (async (): Promise<void> => {
      while (!stopping.signal.aborted) await Promise.allSettled([write(), sleep(1_000)]);
    })();
    await work().finally(() => {
      stopping.abort();
      return writing;
    });
    await this.expectHealthy();
  }

  /** Expects that `status` advises nothing, and that every member has every acknowledged write. */
  async expectHealthy(): Promise<void> {
    const nodes = [{ problems: [] }, { problems: [] }, { problems: [] }];
    await expect.poll(() => this.readStatus(), slowly).toMatchObject({ nodes, next: '' });
    await using opened = await this.lab.openForObservation();
    const members = clusterValues(this.service, opened.reach);
    await members.write(new Map([['moult/diagnosis/healthy', 'yes']]));
    await expect.poll(() => members.missing(this.#acknowledged), slowly).toEqual([]);
    process.stdout.write(`every member has the ${String(this.#acknowledged.size)} acknowledged writes\n`);
  }
}

/** The arguments of `moult` in the `next:` line of an output. Empty if there is none. */
export function findNext(said: string): string {
  return /^next: npx moult (.+)$/m.exec(said)?.[1] ?? '';
}
