# Sourced: signed calls to AWS with the credentials of the instance's role (AWS Signature Version 4,
# https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv.html). Keys go to curl by its standard input: every user of the machine can
# read arguments.

environment_file=/etc/environment

# endpoint_of SERVICE REGION: the endpoint that the machine's environment names, under the names that AWS's own SDKs read
# (https://docs.aws.amazon.com/sdkref/latest/guide/feature-ss-endpoints.html), else AWS's regional one, whose domain is another one in
# China and in the sovereign clouds: the instance knows it. The file is data: it is not executed, and what is no plain URL ends it.
# It ends with 2 when the metadata service does not answer.
endpoint_of() {
  for name in "AWS_ENDPOINT_URL_$(printf '%s' "$1" | tr '[:lower:]' '[:upper:]')" AWS_ENDPOINT_URL; do
    url=$(sed -n "s/^\(export \)\{0,1\}$name=//p" "$environment_file" 2>/dev/null | tail -n 1 | tr -d "\"'")
    url=${url%/}
    case $url in
    '') ;;
    http://*[!A-Za-z0-9.:-]* | https://*[!A-Za-z0-9.:-]*) say "$environment_file: $name=$url is no plain URL" && return 1 ;;
    http://?* | https://?*) printf '%s' "$url" && return 0 ;;
    *) say "$environment_file: $name=$url is no URL" && return 1 ;;
    esac
  done
  domain=$(imds meta-data/services/domain) || return 2
  printf 'https://%s.%s.%s' "$1" "$2" "$domain"
}

# How long a call is repeated that AWS may answer otherwise in a moment, in seconds: who cannot wait sets less.
aws_patience=75

# error_in ANSWER: what AWS calls the error, as SSM and as EC2 say it.
error_in() {
  printf '%s' "$1" | tr '{,<' '\n\n\n' |
    sed -n 's/^ *"__type" *: *"\([^"]*#\)\{0,1\}\([^"]*\)".*/\2/p; s/^Code>//p' | head -n 1
}

# aws_call SERVICE CONTENT-TYPE TARGET BODY: the answer on stdout. A whole account shares the throughput of SSM, and a new role, who may
# assume it and what it may do are not known everywhere at once (https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot.html):
# all of that passes by itself.
aws_call() {
  waited=0
  delay=1
  while :; do
    answer=$(signed_call "$@") || return 1
    status=${answer##*"
"}
    answer=${answer%"
"*}
    if [ "$status" = 200 ]; then
      printf '%s' "$answer"
      return 0
    fi
    if [ "$status" = unsigned ]; then
      error=
      why="$1 cannot be asked: $answer"
      # The token for the metadata may have been the reason.
      imds_token=
    else
      error=$(error_in "$answer")
      why="$1 answers $status $error to a signed call"
    fi
    case $status.$error in
    unsigned.* | 000.* | 429.* | 5??.* | *Throttl* | *LimitExceeded* | *AccessDenied* | *UnauthorizedOperation | *AuthFailure | *ExpiredToken* | *UnrecognizedClient* | *InvalidClientTokenId*) ;;
    *) break ;;
    esac
    [ "$waited" -lt "$aws_patience" ] || break
    [ "$waited" -gt 0 ] || say "$why: it is asked again for $aws_patience s"
    sleep "$delay"
    waited=$((waited + delay))
    [ "$delay" -ge 8 ] || delay=$((delay * 2))
  done
  say "$why"
  return 1
}

# unsigned REASON: what signed_call gives when the metadata has not yet what a signature needs.
unsigned() { printf '%s\nunsigned' "$1"; }

# signed_call SERVICE CONTENT-TYPE TARGET BODY: the answer, and its status on a last line of its own; 000 when there is none, and
# `unsigned` with the reason when the call could not be signed yet.
signed_call() {
  service=$1
  content_type=$2
  target=$3
  body=$4
  region=$(imds meta-data/placement/region) || { unsigned 'the instance metadata does not answer'; return 0; }
  role=$(imds meta-data/iam/security-credentials/) || role=
  role=${role%%"
"*}
  [ -n "$role" ] || { unsigned 'the instance metadata names no role'; return 0; }
  told=$(imds "meta-data/iam/security-credentials/$role") || { unsigned "the instance metadata has no credentials of the role $role"; return 0; }
  credentials=$(printf '%s' "$told" | jq -re '.AccessKeyId, .SecretAccessKey, .Token' 2>/dev/null) || {
    # EC2 says `AssumeRoleUnauthorizedAccess` here while it may not assume the role.
    code=$(printf '%s' "$told" | jq -r '.Code // "nothing"' 2>/dev/null) || code='no JSON'
    unsigned "the instance metadata says $code instead of credentials of the role $role"
    return 0
  }
  { read -r key_id && read -r secret && read -r session; } <<CREDENTIALS || return 1
$credentials
CREDENTIALS
  ended=0
  endpoint=$(endpoint_of "$service" "$region") || ended=$?
  case $ended in
  0) ;;
  2) unsigned 'the instance metadata does not answer' && return 0 ;;
  *) return 1 ;;
  esac
  {
    signing
    printf 'header = "Content-Type: %s"\nheader = "X-Amz-Security-Token: %s"\n' "$content_type" "$session"
    [ -z "$target" ] || printf 'header = "X-Amz-Target: %s"\n' "$target"
    printf 'data-binary = "%s"\n' "$(printf '%s' "$body" | sed 's/["\\]/\\&/g')"
  } | curl -s -m 20 -K - -w '\n%{http_code}' "$endpoint/" || printf '\n000'
}

# signing: what has curl sign the call of signed_call, with all headers that it is given.
signing() { printf 'aws-sigv4 = "aws:amz:%s:%s"\nuser = "%s:%s"\n' "$region" "$service" "$key_id" "$secret"; }

# An image whose curl cannot sign brings a `signing` of its own.
if [ -e /usr/lib/moult/signing.sh ]; then . /usr/lib/moult/signing.sh; fi
