/** The host key types generated at first boot. RSA is omitted because it is slow to generate. */
export const hostKeyTypes: readonly string[] = ['ecdsa', 'ed25519'];

/**
 * The first-boot script, a minimal cloud-init replacement in POSIX sh with curl and jq (see `docs/design.md`, "First boot"). It keeps its
 * state where cloud-init does, so images are cleaned the same way: it runs again if `/var/lib/cloud` is missing or the instance id has
 * changed.
 */
export const initScript: string = String.raw`#!/bin/sh
set -u
umask 077
imds=http://169.254.169.254/latest
state=/var/lib/cloud
say() { printf 'local-cloud-init: %s\n' "$*" >/dev/console; }

# As with cloud-init, result.json appears beside this file once the final stage has ended.
install -d -m 755 /run/cloud-init
: >/run/cloud-init/enabled

# The bridge is programmed while this machine boots, so the first tries may meet nobody: 600 x 0.1 s, then give up.
tries=0
until token=$(curl -sf -m 2 -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 300' "$imds/api/token"); do
  tries=$((tries + 1))
  [ "$tries" -lt 600 ] || { say 'no metadata service after 60 s: not initialised'; exit 1; }
  sleep 0.1
done
get() { curl -sf -m 5 -H "X-aws-ec2-metadata-token: $token" "$imds/$1"; }

id=$(get meta-data/instance-id) || { say 'no instance id from the metadata service: not initialised'; exit 1; }
hostname=$(get meta-data/local-hostname | cut -d. -f1) && hostname "$hostname"
[ "$(cat "$state/data/instance-id" 2>/dev/null)" != "$id" ] || exit 0

here=$state/instances/$id
mkdir -p "$state/data" "$here"
chmod 755 "$state" "$state/data" "$state/instances" "$here"
ln -sfn "$here" "$state/instance"

get user-data >"$here/user-data.txt" 2>/dev/null || : >"$here/user-data.txt"
/usr/lib/local-cloud/split-user-data "$here"
for hook in "$here"/boothooks/*; do [ ! -f "$hook" ] || "$hook" </dev/null >/dev/console 2>&1; done

id -u admin >/dev/null 2>&1 || useradd --create-home --shell /bin/bash --groups adm,sudo admin
printf 'admin ALL=(ALL) NOPASSWD:ALL\n' >/etc/sudoers.d/90-cloud-init-users
chmod 440 /etc/sudoers.d/90-cloud-init-users

# Appends as cloud-init does: a key left behind in an image stays, and it is the image's business to have none.
authorize() { # user, home, prefix, key
  install -d -m 700 -o "$1" -g "$1" "$2/.ssh"
  grep -qsxF -- "$3$4" "$2/.ssh/authorized_keys" || printf '%s\n' "$3$4" >>"$2/.ssh/authorized_keys"
  chown "$1:$1" "$2/.ssh/authorized_keys"
}
refusal='no-port-forwarding,no-agent-forwarding,no-X11-forwarding,command="echo '"'"'Please login as the user \"admin\" rather than the user \"root\".'"'"';echo;sleep 10;exit 142" '
# The list ends without a newline, and read drops such a line.
{ get meta-data/public-keys/ 2>/dev/null; echo; } | while IFS='=' read -r index name; do
  [ -n "$index" ] || continue
  key=$(get "meta-data/public-keys/$index/openssh-key") || continue
  authorize admin /home/admin '' "$key"
  authorize root /root "$refusal" "$key"
done

rm -f /etc/ssh/ssh_host_*_key /etc/ssh/ssh_host_*_key.pub
for type in ${hostKeyTypes.join(' ')}; do
  ssh-keygen -q -t "$type" -N '' -C "root@$hostname" -f "/etc/ssh/ssh_host_""$type""_key"
done
chmod 644 /etc/ssh/ssh_host_*_key.pub

printf '%s\n' "$id" >"$state/data/instance-id"
`;

/**
 * Writes the parts of the user data into `scripts` and `boothooks` of an instance's folder. It reads gzip and one level of MIME
 * multipart. Parts are told apart by their first line.
 */
export const splitUserDataScript: string = String.raw`#!/bin/sh
set -u
cd "$1" || exit
mkdir -p scripts boothooks parts
gzip -cdq <user-data.txt >parts/whole 2>/dev/null || cp user-data.txt parts/whole
boundary=$(sed -n '/^[[:space:]]*$/q; s/^Content-Type: multipart.*boundary="\{0,1\}\([^"[:space:]]*\).*/\1/p' parts/whole)
if [ -z "$boundary" ]; then
  mv parts/whole parts/part-001
else
  awk -v mark="--$boundary" '
    { line = $0; sub(/\r$/, "", line) }
    line == mark "--" { exit }
    line == mark { file = sprintf("parts/part-%03d", ++count); body = 0; next }
    count == 0 { next }
    body { print line >file; next }
    line == "" { body = 1 }
    tolower(line) ~ /^content-transfer-encoding: *base64/ { file = file ".base64" }
  ' parts/whole
  for part in parts/*.base64; do [ ! -f "$part" ] || base64 -d "$part" >"parts/$(basename "$part" .base64)"; done
fi
for part in parts/part-???; do
  [ -s "$part" ] || continue
  if [ "$(head -n 1 "$part" | tr -d '\0')" = '#cloud-boothook' ]; then
    tail -n +2 "$part" >"boothooks/$(basename "$part")"
  else
    cp "$part" scripts/
  fi
done
rm -r parts
find scripts boothooks -type f -exec chmod 700 {} +
`;

/**
 * The equivalent of cloud-init's final stage. Once per instance, after `multi-user.target`, it runs the user data as root with output on
 * the console and then prints the host keys. Only `#!` scripts are run; other formats are reported as unsupported. The marker is written
 * first, so that a script that reboots does not run again.
 *
 * Host keys are printed in cloud-init's format (cloud-init 22.4, tools/write-ssh-key-fingerprints).
 */
export const userDataScript: string = String.raw`#!/bin/sh
set -u
here=/var/lib/cloud/instance
say() { printf 'local-cloud-init: %s\n' "$*" >/dev/console; }
[ -d "$here/" ] || { say 'this instance was not initialised: user data is not run'; exit 1; }
trap ': >/run/cloud-init/result.json' EXIT
mkdir -p "$here/sem"

failure=0
if [ ! -e "$here/sem/user-data" ]; then
  date -u '+%FT%TZ' >"$here/sem/user-data"
  for script in "$here"/scripts/part-???; do
    [ -f "$script" ] || continue
    if [ "$(head -c 2 "$script")" != '#!' ]; then
      say "user data refused: it begins with '$(head -c 40 "$script" | head -n 1 | tr -cd '[:print:]')'; only '#!' scripts are supported"
      failure=1
      continue
    fi
    { "$script" 2>&1 </dev/null; echo "$?" >"$here/scripts/exit-code"; } | tee -a /var/log/cloud-init-output.log >/dev/console
    code=$(cat "$here/scripts/exit-code" 2>/dev/null || echo 1)
    [ "$code" = 0 ] || { say "user data failed: exit code $code"; failure=$code; }
  done
fi
[ ! -e "$here/boot-finished" ] || exit 0

tell() { printf '<14>%s ec2: %s\n' "$(date '+%b %e %T')" "$*"; }
{
  tell '#############################################################'
  tell '-----BEGIN SSH HOST KEY FINGERPRINTS-----'
  for file in /etc/ssh/ssh_host_*_key.pub; do tell "$(ssh-keygen -lf "$file")"; done
  tell '-----END SSH HOST KEY FINGERPRINTS-----'
  tell '#############################################################'
  printf '%s\n' '-----BEGIN SSH HOST KEY KEYS-----'
  cat /etc/ssh/ssh_host_*_key.pub
  printf '%s\n' '-----END SSH HOST KEY KEYS-----'
} >/dev/console

date -u '+%FT%TZ' >"$here/boot-finished"
exit "$failure"
`;

/** `cloud-init status [--wait]` and `cloud-init clean`, the two commands that provisioning scripts call. */
export const cloudInitCommand: string = String.raw`#!/bin/sh
set -u
done_mark=/var/lib/cloud/instance/boot-finished
case "\${1:-} \${2:-}" in
'status ') [ -e "$done_mark" ] && echo 'status: done' || echo 'status: running' ;;
'status --wait')
  until [ -e "$done_mark" ]; do sleep 0.2; done
  echo 'status: done'
  ;;
'clean ' | 'clean --logs')
  rm -rf /var/lib/cloud/data /var/lib/cloud/instance /var/lib/cloud/instances
  rm -f /var/log/cloud-init-output.log
  ;;
*)
  echo "cloud-init: this machine supports 'status [--wait]' and 'clean [--logs]' only" >&2
  exit 2
  ;;
esac
`.replaceAll('\\$', '$');
