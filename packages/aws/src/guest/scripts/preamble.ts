import { dataPath } from '../protocol.js';

/**
 * A shell function that runs a reading command, and keeps its output in `said`. It succeeds if the command fails for any reason other than a
 * missing file. Safety rule: an I/O error does not show that data is absent.
 */
export const readFails: string = `read_fails() {
  ! said=$(LC_ALL=C "$@" 2>&1) || return 1
  case $said in *'No such file or directory') said=; return 1 ;; esac
}
`.trimStart();

/**
 * A shell function that drops the stack frames of Java and Go, and informational JSON lines, which would push an error out of a log's last
 * lines. Of other JSON lines it keeps the messages, because the remaining fields may hold users' data.
 */
export const dropFrames: string = `drop_frames() {
  grep -aEv '^[[:space:]](at |[^ ]+[.]go:)|^(goroutine|created by) |^[a-z][^ ]*[(].*[)]$|"(s":"I|level":"info)"' |
    awk '!/^[{]/ { print; next } {
      text = ""
      while (match($0, /"(@?message|msg|error|error_str|errmsg|reason)": ?"([^"\\\\]|\\\\.)*/)) {
        field = substr($0, RSTART, RLENGTH)
        $0 = substr($0, RSTART + RLENGTH)
        sub(/^"[^"]*": ?"/, "", field)
        text = text (text == "" ? "" : ": ") field
      }
      print (text == "" ? "(a JSON line without a message)" : text)
    }'
}
`.trimStart();

/**
 * Shell functions that read the log of a unit's current start, and reduce a log to at most three lines about its failure. These are its
 * first error, the text that continues it, and the first fatal error if that is another one. Without an error, they are the last lines that
 * have no level, or else the last warning. A start that has logged nothing yet yields to the one before it. A line's first word for a level decides. Needs {@link dropFrames}.
 */
export const quoteFailure: string = `read_current_start() { # unit
  invocation=$(systemctl show -p InvocationID "$1.service" | sed -n 's/^InvocationID=//p')
  # Old versions of systemd have no invocations, and only systemd itself logs about a program that cannot be executed.
  journalctl -q "_SYSTEMD_INVOCATION_ID=$invocation" -n 20000 -o cat --no-pager 2>/dev/null | grep -a . ||
    journalctl -q -u "$1.service" -n 300 -o cat --no-pager 2>/dev/null |
    awk '/^Start(ed|ing) .*[.]$/ { is_new = 1; next }
      is_new { count = is_new = 0 }
      { lines[++count] = $0 }
      END { for (i = 1; i <= count; i++) print lines[i] }'
}
quote_failure() {
  tr -d '\\000' | grep -aEv '^[[:space:]]+(at |[.][.][.] )' | awk '
    function level_of(line,    word) {
      line = " " tolower(line) " "
      if (!match(line, /[^a-z0-9_.+-](trace|debug|info|inf|notice|warn|warning|error|err|fatal|ftl|panic|critical)[^a-z0-9_-]| log: |"s": ?"[diwef]/))
        return ""
      word = substr(line, RSTART, RLENGTH)
      if (word ~ /fatal|ftl|panic|critical|"f$/) return "fatal"
      if (word ~ /warn|"w$/) return "warning"
      return word ~ /err|"e$/ ? "error" : "routine"
    }
    { level = level_of($0) }
    first == "" && (level == "error" || level == "fatal") { first = level; follows = NR + 1; print; next }
    NR == follows && level == "" { print }
    first == "error" && level == "fatal" { first = level; print }
    first == "" && level == "" { last[++count] = $0; delete last[count - 20] }
    level == "warning" { warning = $0 }
    END {
      if (first != "") exit
      for (i = count - 19; i <= count; i++) if (i in last) print last[i]
      if (count == 0 && warning != "") print warning
    }' |
    drop_frames | tail -n 3 | sed -E '/.{300}/ { s/(.{300}).*/\\1/; s/[^ ]*$//; }'
}
`.trimStart();

/** Shell functions shared by all mutating scripts: JSON output, and queries about systemd units. */
export const preamble: string = `set -u
data=${dataPath}
${readFails}${dropFrames}${quoteFailure}answer() { # kind, because
  jq -cn --arg kind "$1" --arg because "\${2:-}" '{kind: $kind} + (if $because == "" then {} else {because: $because} end)'
  exit 0
}
state_of() { systemctl show -p ActiveState --value "$1.service"; }
is_stopped() { case $(state_of "$1") in inactive | failed) return 0 ;; esac; return 1; }
`.trimStart();

/** Shell functions that read the instance metadata with IMDSv2. The token is passed on standard input, never as an argument. */
export const metadata: string = `imds_base=http://169.254.169.254/latest
imds_token=
imds_login() {
  imds_token=$(curl -sf -m 2 -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 300' "$imds_base/api/token" || :)
}
imds() { printf 'header = "X-aws-ec2-metadata-token: %s"\\n' "$imds_token" | curl -sf -m 2 -K - -w "\${2:-}" "$imds_base/meta-data/$1"; }
`.trimStart();

/**
 * The metadata functions, and one that stores an instance tag in `tag`. Safety rule: only a 404 shows that a tag is absent. After a timeout
 * or an error, the tag that allows formatting and bootstrapping may still be set.
 */
export const readTag: string = `${metadata}
read_tag() {
  [ -n "$imds_token" ] || imds_login
  [ -n "$imds_token" ] || answer again 'the metadata service does not answer'
  tag=$(imds "tags/instance/$1" ' %{http_code}')
  case "$? $tag" in
    '0 '*' 200') tag=\${tag% 200} ;;
    '22  404') tag= ;;
    *) answer again "the metadata service does not answer for the tag $1" ;;
  esac
}
`.trimStart();
