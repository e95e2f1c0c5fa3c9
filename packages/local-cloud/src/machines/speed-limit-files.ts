/** A volume's I/O limits, which apply to reads and writes separately. An omitted field means unlimited. */
export interface SpeedLimit {
  readonly bytesPerSecond?: number;
  readonly operationsPerSecond?: number;
}

/**
 * Finds a container's block I/O cgroup in /proc/PID/cgroup of its PID 1; undefined if there is none. On v2, systemd moves itself into
 * `init.scope` ("no internal processes", cgroup-v2.rst), but only the parent group has `io.max`.
 */
export function cgroupOf(text: string, version: 'v1' | 'v2'): string | undefined {
  const lines = text.split('\n').map((line) => line.split(':'));
  const found = lines.find(([, controllers = '']) =>
    version === 'v2' ? controllers === '' : controllers.split(',').includes('blkio'),
  );
  const path = found?.slice(2).join(':');
  return version === 'v2' ? path?.replace(/\/init\.scope$/, '') : path;
}

/**
 * Returns the cgroup files and lines that set a limit. A limit is lifted with 0 on v1 (Linux,
 * Documentation/admin-guide/cgroup-v1/blkio-controller.rst) and with `max` on v2 (cgroup-v2.rst, "io.max").
 */
export function limitFiles(
  version: 'v1' | 'v2',
  minor: number,
  limit: SpeedLimit | undefined,
): readonly (readonly [file: string, line: string])[] {
  const { bytesPerSecond, operationsPerSecond } = limit ?? {};
  const device = `7:${minor}`;
  if (version === 'v2') {
    const [bytes, operations] = [bytesPerSecond ?? 'max', operationsPerSecond ?? 'max'];
    return [['io.max', `${device} rbps=${bytes} wbps=${bytes} riops=${operations} wiops=${operations}`]];
  }
  return (['read', 'write'] as const).flatMap((way) => [
    [`blkio.throttle.${way}_bps_device`, `${device} ${bytesPerSecond ?? 0}`] as const,
    [`blkio.throttle.${way}_iops_device`, `${device} ${operationsPerSecond ?? 0}`] as const,
  ]);
}
