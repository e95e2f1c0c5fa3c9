import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** The machine's events, as shell commands by the second at which they run. Only even seconds exist. */
type Events = Readonly<Record<number, string>>;

/**
 * Stand-ins for the volume, the clock, the firewall and systemd. The service is a real process. Like one in blocked I/O, it outlives the
 * kill, until the event `end_service`.
 */
const machine = `cd "$ROOT"
seconds=0 written=0 rate=0
command sleep 60 >/dev/null 2>&1 &
service=$!
trap 'rm -f frozen; kill $service 2>/dev/null || :' EXIT
note() { echo "$seconds $1" >>actions; }
freeze() { : >frozen; }
thaw() { rm frozen; await_write; }
end_service() { kill $service; wait $service 2>/dev/null || :; }
await_write() { while [ ! -s run/moult-volume/result ]; do command sleep 0.001; done; }
dd() { while [ -e frozen ]; do command sleep 0.01; done; [ ! -e failing ]; }
sleep() {
  [ -e frozen ] || await_write
  [ ! -e run/moult-volume/stalled ] || note "stalled $(cat run/moult-volume/stalled)"
  seconds=$((seconds + $1)) written=$((written + rate))
  echo "0 0 0 0 0 0 $written 0" >sys/dev/block/7:0/stat
  [ $seconds -le "$END" ] || exit 0
  [ ! -e "at-$seconds" ] || . "./at-$seconds"
}
mountpoint() { echo 7:0; }
grep() { echo "/proc/$service/cgroup"; }
ss() { :; }
systemctl() { note "$1"; }
timeout() { . ./hook; }
nft() {
  case $(cat) in
  *'1022 timeout '[1-9]s*@working*) note signal ;;
  *reject*) note block ;;
  *) note unblock ;;
  esac
}
`;

/** Runs `watch-volume` for some simulated seconds, and returns its actions as `SECOND ACTION`. Without `hook`, the image has no fence. */
export function watchVolume(seconds: number, events: Events, hook?: string): readonly string[] {
  const root = mkdtempSync(join(tmpdir(), 'watch-volume-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const read = (name: string): string =>
    readFileSync(join(import.meta.dirname, '../../cluster/volume', name), 'utf8').replaceAll(
      /\/(?=(var\/lib\/moult|usr\/lib\/moult|run|sys)\/)/g,
      `${root}/`,
    );
  const files = {
    actions: '',
    'run/moult-volume/result': '',
    'var/lib/moult/data/identity': '',
    'sys/dev/block/7:0/stat': '0 0 0 0 0 0 0 0\n',
    ...(hook !== undefined && { hook, 'usr/lib/moult/fence.sh': read('fence.sh') }),
    ...Object.fromEntries(Object.entries(events).map(([second, text]) => [`at-${second}`, text])),
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(join(root, path, '..'), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  const fence = { FENCE_UNIT: 'kv.service', FENCE_PORTS: '1,2', FENCE_PEER_PORT: '1' };
  const env = { PATH: process.env['PATH'], ROOT: root, END: String(seconds), ...fence };
  execFileSync('sh', ['-c', machine + read('watch-volume')], { env });
  return readFileSync(join(root, 'actions'), 'utf8').split('\n').slice(0, -1);
}
