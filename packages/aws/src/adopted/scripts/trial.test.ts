// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { withNodeVariables } from '../node-variables.js';
import type { AdoptedNode } from '../site.js';
import { emptyStartScript } from './trial.js';

interface Machine extends Pick<AdoptedNode, 'companions' | 'files'> {
  /** Properties of the unit, one `Name=value` each. */
  readonly unit: readonly string[];
  /** Properties that change when the unit is started. */
  readonly onStart?: string;
  readonly file?: string;
  readonly isUserDataPending?: boolean;
}

/** Runs the script with a stand-in for `systemctl`, for data that is mounted at /srv/my-data. */
function verdictOn({ unit, onStart = '', file = '', isUserDataPending = false, ...node }: Machine): string {
  const folder = mkdtempSync(join(tmpdir(), 'moult-trial-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text, { mode: 0o755 });
  write('properties', `LoadState=loaded\nExecMainStartTimestampMonotonic=0\n${unit.join('\n')}\n`);
  write('on-start', `${onStart}\n`);
  write('file', `${file}\n`);
  write('sleep', '#!/bin/sh\n');
  write('systemd-escape', "#!/bin/sh\nprintf '%s\\n' 'srv-my\\x2ddata.mount'\n");
  write(
    'systemctl',
    `#!/bin/sh\ncd ${folder}\ncase $1 in show) grep "^$3=" properties | tail -n 1 ;; cat) [ "$2" != etcd.service ] || cat file ;; start) cat on-start >>properties ;; esac\n`,
  );
  if (isUserDataPending) write('enabled', '');
  const input = withNodeVariables(emptyStartScript, node).replaceAll('/run/cloud-init', folder);
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  const printed = execFileSync('sh', ['-s', 'etcd', '/srv/my-data/etcd', 'vol-1', '/srv/my-data'], {
    input,
    env,
  });
  return (JSON.parse(printed.toString()) as { kind: string }).kind;
}

const enabled = 'UnitFileState=enabled';
const started = 'ExecMainStartTimestampMonotonic=5';
const requires = 'Requires=sysinit.target "srv-my\\\\x2ddata.mount"';
const after = 'After=srv-my\\x2ddata.mount';
const condition = '[Unit]\nConditionPathIsMountPoint = /srv/my-data/';

test.each<[string, Machine]>([
  ['ran at boot', { unit: [enabled, started], isUserDataPending: true }],
  ['was started and failed before its program ran', { unit: [enabled, 'InactiveExitTimestampMonotonic=5'] }],
  [
    'comes from an init script that a boot target wants',
    {
      unit: [
        'UnitFileState=generated',
        'SourcePath=/etc/init.d/etcd',
        'WantedBy=multi-user.target',
        'ExecStartPre={ argv[]=/bin/true }',
      ],
      onStart: 'ActiveEnterTimestampMonotonic=5',
    },
  ],
  ['would run at the next boot', { unit: [enabled], onStart: started }],
  ['has a condition that a drop-in resets', { unit: [enabled], file: condition, onStart: started }],
])('a unit that %s is unsafe', (_, machine) => expect(verdictOn(machine)).toBe('unsafe'));

test.each<[string, Machine]>([
  ['requires its mount', { unit: [enabled, requires, after], isUserDataPending: true }],
  ['has a condition on the mount point', { unit: [enabled], file: condition }],
  [
    'checks the mount point first',
    {
      unit: [
        enabled,
        'InactiveExitTimestampMonotonic=5',
        'ExecStartPre={ argv[]=/bin/mountpoint -q /srv/my-data }',
      ],
    },
  ],
  ['nothing starts', { unit: ['UnitFileState=disabled'], onStart: started }],
])('a unit that %s is safe', (_, machine) => expect(verdictOn(machine)).toBe('safe'));

test.each<[string, Machine]>([
  ['is held back by something else', { unit: [enabled], file: 'ConditionPathIsMountPoint=/srv' }],
  ['requires its mount without waiting for it', { unit: [enabled, requires] }],
  ['does not exist', { unit: ['LoadState=not-found'] }],
])('a unit that %s is not called safe', (_, machine) => expect(verdictOn(machine)).toBe('undecided'));

test('user data gets time to add a guard', () => {
  expect(verdictOn({ unit: [enabled], onStart: started, isUserDataPending: true })).toBe('again');
});

const files = ['/etc/etcd.env'];
const filesCondition = 'ConditionPathExists=!/srv/my-data/.moult-files';
const precheck = 'ExecStartPre={ argv[]=/bin/mountpoint -q /srv/my-data }';

// Safety rule: an image's service must wait until the node's configuration files are restored, or it would run on the node's data with the
// image's defaults.
test.each<[string, string, Machine]>([
  ['waits only for its mount', 'unsafe', { unit: [enabled, requires, after] }],
  ['looks for the archive before the mount', 'unsafe', { unit: [enabled, precheck], file: filesCondition }],
  ['waits for both', 'safe', { unit: [enabled, requires, after], file: filesCondition }],
])('with carried files, a unit that %s is %s', (_, verdict, machine) =>
  expect(verdictOn({ ...machine, files })).toBe(verdict),
);

test.each([
  [{ unit: 'store', data: '/srv/my-data/store' }, 'undecided'],
  [{ unit: 'watcher' }, 'safe'],
])('an image that does not guard the companion %j is %s', (companion, verdict) => {
  expect(verdictOn({ unit: [enabled], file: condition, companions: [companion] })).toBe(verdict);
});
