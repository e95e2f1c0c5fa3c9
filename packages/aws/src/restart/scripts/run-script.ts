import { preamble, scriptFolder, scriptUnit } from './preamble.js';

/** Runs inside the transient unit. It removes the script, which may hold secrets, and stores the exit code where it survives a reboot. */
const wrapper = `cd ${scriptFolder} && mkdir started || exit 0
sync
export HOME=/root LANG=\${LANG:-C.UTF-8}
(cd / && exec ${scriptFolder}/script) </dev/null >output 2>&1
echo $? >code.new
rm -f script
mv code.new code
sync
`;

/**
 * Builds a script that starts the operator's script in a transient unit, once per token. Further arguments: the token, the node's name and
 * the version. The text travels on standard input, and so appears in no process list. Pure.
 */
export function buildRunScript(text: string): string {
  return `${preamble}token=$5
if [ "$(cat ${scriptFolder}/token 2>/dev/null)" = "$token" ]; then
  if is_script_running || [ -d ${scriptFolder}/started ]; then answer done; fi
fi
await_script
read_start
[ -z "$start" ] || answer refused "$unit has been started since it was stopped for the script: stop it, and resume"
rm -rf ${scriptFolder}
mkdir -p "$(dirname ${scriptFolder})"
mkdir -m 700 ${scriptFolder} && cd ${scriptFolder} || answer refused 'cannot create ${scriptFolder}'
base64 -d >script <<'SCRIPT' && chmod 700 script || answer refused 'cannot write the script to ${scriptFolder}'
${Buffer.from(text).toString('base64')}
SCRIPT
cat >wrapper <<'WRAPPER' && printf '%s' "$token" >token || answer refused 'cannot write to ${scriptFolder}'
${wrapper}WRAPPER
systemctl reset-failed ${scriptUnit} 2>/dev/null
failure=$(systemd-run --unit=${scriptUnit} --setenv="MOULT_NODE=$6" --setenv="MOULT_SERVICE_VERSION=$7" /bin/sh ${scriptFolder}/wrapper 2>&1) ||
  answer again "$failure"
answer done
`;
}
