# Sourced by sigv4.sh where curl has no --aws-sigv4, as on Debian 11: signs in sh. openssl takes keys in its arguments, where every user of
# the machine can read them. Key material stays in shell variables and pipes: printf is a builtin.

digest() { # stdin -> hex
  sum=$(sha256sum)
  printf '%s' "${sum%% *}"
}

to_hex() { od -An -v -tx1 | tr -d ' \n'; }

emit() { # number -> that byte
  # shellcheck disable=SC2059 # the format is the byte itself
  printf "\\$(($1 >> 6))$((($1 >> 3) & 7))$(($1 & 7))"
}

from_hex() { # hex -> bytes
  rest=$1
  while [ -n "$rest" ]; do
    pair=${rest%"${rest#??}"}
    rest=${rest#??}
    emit "$((0x$pair))"
  done
}

pad() { # key as hex (at most 64 bytes), pad byte -> the 64 bytes of the key xored with it
  rest=$1
  count=0
  while [ "$count" -lt 64 ]; do
    pair=${rest%"${rest#??}"}
    rest=${rest#??}
    emit "$((0x${pair:-0} ^ $2))"
    count=$((count + 1))
  done
}

hmac() { # key as hex, message -> hex (RFC 2104)
  inner=$({ pad "$1" 54; printf '%s' "$2"; } | digest)
  { pad "$1" 92; from_hex "$inner"; } | digest
}

# signing: the headers that sign the call of signed_call.
signing() {
  host=${endpoint#*://}
  time=$(date -u +%Y%m%dT%H%M%SZ)
  day=${time%T*}
  headers="content-type:$content_type
host:$host
x-amz-date:$time
x-amz-security-token:$session
"
  names='content-type;host;x-amz-date;x-amz-security-token'
  if [ -n "$target" ]; then
    headers="${headers}x-amz-target:$target
"
    names="$names;x-amz-target"
  fi
  request=$(printf 'POST\n/\n\n%s\n%s\n%s' "$headers" "$names" "$(printf '%s' "$body" | digest)")
  scope=$day/$region/$service/aws4_request
  to_sign=$(printf 'AWS4-HMAC-SHA256\n%s\n%s\n%s' "$time" "$scope" "$(printf '%s' "$request" | digest)")
  key=$(printf 'AWS4%s' "$secret" | to_hex)
  for part in "$day" "$region" "$service" aws4_request; do key=$(hmac "$key" "$part"); done
  signature=$(hmac "$key" "$to_sign")
  printf 'header = "X-Amz-Date: %s"\n' "$time"
  printf 'header = "Authorization: AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s"\n' \
    "$key_id" "$scope" "$names" "$signature"
}
