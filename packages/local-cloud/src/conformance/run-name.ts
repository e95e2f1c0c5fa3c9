import { hostname } from 'node:os';

/** The identity of a conformance run, which is stored in resource tags and is enough to tell later whether the run has finished. */
export interface Run {
  /** The start time in milliseconds since the Unix epoch. */
  readonly started: number;
  readonly pid: number;
  readonly host: string;
}

/**
 * The age (ms) after which a conformance run counts as finished, even if it ran on another host. It is longer than the whole suite takes on
 * EC2.
 */
export const lifeMs: number = 6 * 3_600_000;

/** This host's name, reduced to characters that are valid in tags and role names. */
export const here: string = hostname()
  .replaceAll(/[^\w.]/g, '_')
  .slice(0, 24);

/**
 * The run that this process belongs to. Each test file is a separate process, so the parent passes its start time and pid in
 * `MOULT_CONFORMANCE_RUN`.
 */
export const thisRun: Run = startedBy(process.env['MOULT_CONFORMANCE_RUN']) ?? {
  started: Date.now(),
  pid: process.pid,
  host: here,
};

function startedBy(text: string | undefined): Run | undefined {
  return text === undefined ? undefined : parseRunName(`${text}-${here}`);
}

/** Formats a run as a tag value: `1767225600000-4711-builder`. */
export function runName({ started, pid, host }: Run): string {
  return `${started}-${pid}-${host}`;
}

/** Parses the output of {@link runName}; undefined if the text has another format. */
export function parseRunName(text: string): Run | undefined {
  const [, started, pid, host] = /^(\d{13})-(\d+)-([\w.]+)$/.exec(text) ?? [];
  return started === undefined || pid === undefined || host === undefined
    ? undefined
    : { started: Number(started), pid: Number(pid), host };
}

/** The current time, host name and process check used to decide whether a run has finished. */
export interface World {
  readonly now: number;
  readonly here: string;
  readonly lives: (pid: number) => boolean;
}

/** Whether a run has finished, so that its resources may be removed: its process on this host has exited, or it has expired. */
export function isOver({ started, pid, host }: Run, world: World): boolean {
  return started + lifeMs < world.now || (host === world.here && !world.lives(pid));
}
