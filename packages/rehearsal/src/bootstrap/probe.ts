/**
 * The result of checking one prerequisite. The check itself changes nothing: an `installable` result carries an installation function,
 * which runs only if no other prerequisite is `missing`.
 */
export type Probe =
  | Found
  | Optional
  | {
      readonly kind: 'installable';
      readonly name: string;
      /** What will be installed, for the progress line: "Debian's docker.io". */
      readonly what: string;
      readonly install: () => Promise<Found>;
    }
  | Missing;

/** A prerequisite that is absent and cannot be installed. */
export interface Missing {
  readonly kind: 'missing';
  readonly name: string;
  /** One sentence that describes the problem. */
  readonly reason: string;
  /** The command to run, or another next step. */
  readonly next: string;
}

/** A prerequisite that is present. */
export interface Found {
  readonly kind: 'found';
  readonly name: string;
  /** The prerequisite's version and path, for the summary. */
  readonly detail: string;
  /** Environment variables that Moult's commands need in order to use the prerequisite. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Files to write for the prerequisite, by absolute path. They are written only once all prerequisites are met. */
  readonly files?: Readonly<Record<string, string>>;
}

/** An optional prerequisite that is absent. It is reported, but does not stop bootstrap. */
interface Optional {
  readonly kind: 'optional';
  readonly name: string;
  /** The features that are unavailable without the prerequisite, and how to install it. */
  readonly without: string;
}

/** The state of a prerequisite after all installations. */
export type Settled = Found | Optional;

/** The properties of the host that decide what can be installed. */
export interface Machine {
  readonly isRoot: boolean;
  /** `ID` and `ID_LIKE` of /etc/os-release, lower case; empty elsewhere. */
  readonly distributions: readonly string[];
  readonly platform: NodeJS.Platform;
  readonly arch: string;
  /** The folder for bootstrap's own files (inside the checkout, and ignored by git). */
  readonly stateDir: string;
  /** The root folder below which the system's files and Terraform provider mirrors are searched. It is `/` except in tests. */
  readonly systemRoot: string;
  /** Docker's socket, unless `DOCKER_HOST` overrides it. */
  readonly dockerSocket: string;
  /** The folder of apt's package lists. */
  readonly packageLists: string;
  /** Set by `MOULT_OFFLINE=1`, which skips all checks of remote download sites. */
  readonly offline: boolean;
  /** Fetches a URL, following redirects. The time limit includes reading the body. */
  readonly fetch: (url: string, timeoutMs: number) => Promise<Response>;
  /** When the run began, in milliseconds since 1970. */
  readonly now: number;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** Whether Debian packages can be installed without a prompt: as root on Debian or Ubuntu. */
export function canInstallDebianPackages(machine: Machine): boolean {
  return machine.isRoot && machine.distributions.some((id) => id === 'debian' || id === 'ubuntu');
}
