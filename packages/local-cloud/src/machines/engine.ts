import Docker from 'dockerode';

/** The container engine: `DOCKER_HOST` when set, else the local socket. */
export type Engine = Docker;

export function openEngine(): Engine {
  return new Docker();
}

/** The Docker engine's properties that determine how containers are created. */
export interface EngineFacts {
  /** The engine's own version, such as `27.5.1`. */
  readonly version: string;
  /** The newest supported API version, such as `1.41`. It applies to requests without a version in their path. */
  readonly apiVersion: string;
  readonly cpus: number;
  readonly cgroup: 'v1' | 'v2';
  readonly appArmor: 'on' | 'off';
  /** `user-namespaces` means that a container's root is unprivileged on the host and cannot create devices. */
  readonly mode: 'rootful' | 'rootless' | 'user-namespaces';
}

/** The fields of `docker info` that are used. */
export interface EngineInfo {
  readonly NCPU: number;
  readonly CgroupVersion?: string;
  readonly SecurityOptions?: readonly string[];
}

/** The fields of `docker version` that are used. */
export interface EngineVersion {
  readonly ApiVersion: string;
  readonly Version: string;
}

/** Derives the engine facts from Docker's responses. It is pure, so that tests can cover other kinds of hosts. */
export function readEngine(info: EngineInfo, { ApiVersion, Version }: EngineVersion): EngineFacts {
  const has = (option: string) =>
    info.SecurityOptions?.some((one) => one.startsWith(`name=${option}`)) === true;
  return {
    version: Version,
    apiVersion: ApiVersion,
    cpus: info.NCPU,
    cgroup: info.CgroupVersion === '2' ? 'v2' : 'v1',
    appArmor: has('apparmor') ? 'on' : 'off',
    mode: has('rootless') ? 'rootless' : has('userns') ? 'user-namespaces' : 'rootful',
  };
}

/** Queries the Docker engine's properties. Throws if no engine is reachable. */
export async function readEngineFacts(engine: Engine): Promise<EngineFacts> {
  const [info, version] = await Promise.all([engine.info() as Promise<EngineInfo>, engine.version()]).catch(
    (error: unknown) => {
      throw new Error('The local cloud needs a rootful Docker Engine, but none is reachable.', {
        cause: error,
      });
    },
  );
  return readEngine(info, version);
}

/** Whether the engine's API version is at least `wanted`. */
export function speaks({ apiVersion }: EngineFacts, wanted: string): boolean {
  const [major = 0, minor = 0] = apiVersion.split('.').map(Number);
  const [wantedMajor = 0, wantedMinor = 0] = wanted.split('.').map(Number);
  return major > wantedMajor || (major === wantedMajor && minor >= wantedMinor);
}

/** Awaits a Docker call. Returns undefined instead of throwing on 404 (not found) or 304 (already in the requested state). */
export async function ignoreAbsence<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (hasStatus(error, 404) || hasStatus(error, 304)) return undefined;
    throw error;
  }
}

/** Whether an error of the engine carries this HTTP status. */
export function hasStatus(error: unknown, status: number): boolean {
  return error instanceof Error && 'statusCode' in error && error.statusCode === status;
}
