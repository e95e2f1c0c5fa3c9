import { expect, it } from 'vitest';
import { runTrial } from './test-support/stock-debian.js';

// Loop devices last until a reboot, and existing ones hide faults in their creation. Each test therefore boots a new system.
// MOULT_HOSTS_COMMIT tests the local cloud of another commit. That of 5c8f9523 cannot format the volume on Debian 12.
const commit = process.env['MOULT_HOSTS_COMMIT'];

const hosts = [
  { debian: 12, docker: /^20\.10\./ },
  { debian: 13, docker: /^26\./ },
] as const;

// The limit is six times the ten minutes that a first run may take on a quiet host.
it.for(hosts)(
  'on stock Debian $debian, instances format, mount and move a volume after their CPU weight has changed',
  { timeout: 60 * 60_000 },
  async ({ debian, docker }, { signal }) => {
    const { observed, console } = await runTrial(debian, commit, signal);
    expect(observed['finished'], console).toBe(true);
    expect(observed['engine']).toMatchObject({
      OperatingSystem: expect.stringContaining(`Debian GNU/Linux ${debian}`) as string,
      ServerVersion: expect.stringMatching(docker) as string,
      CgroupVersion: '2',
      CgroupDriver: 'systemd',
      SecurityOptions: expect.arrayContaining(['name=apparmor']) as string[],
    });
    expect(observed['format']).toEqual({ exitCode: 0, output: '' });
    expect(observed['write']).toEqual({ exitCode: 0, output: '' });
    expect(observed['detach']).toBe('detached');
    expect(observed['read']).toEqual({ exitCode: 0, output: 'moved' });
    for (const check of ['programs', 'loop devices', 'device filter', 'slow volumes', 'security groups']) {
      expect(observed['doctor']).toHaveProperty(
        'findings',
        expect.arrayContaining([expect.objectContaining({ check, verdict: 'works' })]),
      );
    }
  },
);
