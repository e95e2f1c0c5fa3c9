import { preamble as adoptedPreamble } from '../../adopted/scripts/preamble.js';

/** The folder with the state of the last script of `restart --run`. */
export const scriptFolder = '/var/lib/moult/script';

/** The transient unit of that script. It has one name, so that systemd never runs two scripts at once. */
export const scriptUnit = 'moult-script.service';

/** Shell functions shared by the scripts of a restart. They need only a POSIX shell, systemd and util-linux. */
export const preamble: string = `${adoptedPreamble}data_mount=$4
# Containers share the boot id of their host, so the start time of process 1 is added.
read -r boot </proc/sys/kernel/random/boot_id
boot=$boot-$(sed 's/.*) //' /proc/1/stat | cut -d ' ' -f 20)
# Sets state, and start to an id of the unit's current start, which is empty while it is stopped. Old versions of systemd have no
# invocation ids. Ends the script if systemd reports no state, so do not call it in a subshell.
read_start() {
  state= start= main_pid=
  while IFS='=' read -r key value; do
    case $key in
      ActiveState) state=$value ;;
      MainPID) main_pid=$value ;;
      InactiveExitTimestampMonotonic) start=$boot-$value ;;
    esac
  done <<SHOWN
$(systemctl show -p ActiveState -p MainPID -p InactiveExitTimestampMonotonic "$unit.service")
SHOWN
  case $state/$main_pid in
    /*) echo "systemctl reports no state for $unit.service" >&2; exit 1 ;;
    inactive/* | failed/*) start= ;;
    active/0) ! is_dead || start= ;;
  esac
}
is_script_running() {
  case $(property ActiveState ${scriptUnit}) in inactive | failed) return 1 ;; esac
}
await_script() { ! is_script_running || answer again "a script is still running in ${scriptUnit}"; }
`.trimStart();
