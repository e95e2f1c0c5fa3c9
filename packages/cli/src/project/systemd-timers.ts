/** A command that a timer runs on one cluster. */
interface ScheduledCommand {
  readonly name: string;
  readonly description: string;
  /** The command, and the options that follow the environment and the cluster. */
  readonly words: readonly [command: string, options: string];
  /** More lines of the section `[Service]`. */
  readonly settings: string;
  readonly calendar: string;
}

const everyFiveMinutes = '*:0/5';

const commands: readonly ScheduledCommand[] = [
  {
    name: 'check',
    description: 'Check the cluster %i',
    words: ['status', '--check --metrics "$$STATE_DIRECTORY/$$0.prom"'],
    settings: `StateDirectory=moult-metrics
# A warning does not fail the unit.
SuccessExitStatus=2
TimeoutStartSec=10min`,
    calendar: everyFiveMinutes,
  },
  {
    name: 'repair',
    description: 'Replace a lost instance of the cluster %i',
    words: ['repair', '--auto'],
    settings: `# After SIGTERM, a repair continues until no node is out.
TimeoutStopSec=1h
KillMode=mixed`,
    calendar: everyFiveMinutes,
  },
  {
    name: 'backup',
    description: 'Back up the cluster %i',
    words: ['backup', '--if-older-than 20h'],
    settings: 'KillMode=mixed',
    calendar: 'hourly',
  },
];

/** systemd turns `$$` into `$`, and `%%` into `%`. The shell splits the instance's name at its dot, which neither name can contain. */
function formatService({ name, description, words: [command, options], settings }: ScheduledCommand): string {
  return `# The instance's name is ENVIRONMENT.CLUSTER: systemctl enable --now moult-${name}@prod.orders.timer
# It runs as the user moult, in a checkout of this project at /srv/moult that this user may write to.
[Unit]
Description=${description}
Wants=network-online.target
After=network-online.target

[Service]
Type=oneshot
User=moult
WorkingDirectory=/srv/moult
# For variables such as MOULT_IDENTITY_FILE.
EnvironmentFile=-/etc/default/moult
ExecStart=/bin/sh -c 'exec node_modules/.bin/moult ${command} "$\${0%%.*}" --cluster "$\${0#*.}" ${options}' %i
${settings}
`;
}

function formatTimer({ description, calendar }: ScheduledCommand): string {
  return `[Unit]
Description=${description}

[Timer]
OnCalendar=${calendar}
RandomizedDelaySec=30s
AccuracySec=1s

[Install]
WantedBy=timers.target
`;
}

/** The systemd units that check, repair and back up a cluster, by path. Pure. */
export function listTimerFiles(): Readonly<Record<string, string>> {
  return Object.fromEntries(
    commands.flatMap((command) => [
      [`systemd/moult-${command.name}@.service`, formatService(command)],
      [`systemd/moult-${command.name}@.timer`, formatTimer(command)],
    ]),
  );
}
