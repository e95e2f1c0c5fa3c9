# For who asks the metadata service all the time, beside a service that wants the processor: bash asks it by itself, where
# every other shell must start a process, at 3 to 5 % of a processor if once a second. Sourced after metadata.sh.

# imds_look PATH: what is there, in `told`. False when there is no whole answer, or another one than 200.
imds_look() {
  local line status length=0
  told=
  {
    printf 'GET /latest/%s HTTP/1.1\r\nHost: 169.254.169.254\r\nConnection: close\r\n' "$1"
    printf 'X-aws-ec2-metadata-token: %s\r\n\r\n' "$imds_token"
    read -r -t 2 _ status _ && [ "$status" = 200 ] || return 1
    while read -r -t 2 line && [ "$line" != $'\r' ]; do
      case ${line,,} in content-length:*) length=${line//[!0-9]/} ;; esac
    done
    read -r -t 2 -N "$length" told
  } 2>/dev/null <>/dev/tcp/169.254.169.254/80 >&0
}

# What nobody writes to: to wait for it is to sleep, without a process for it.
exec {nobody}<> <(:)
pause() { read -r -t "$1" -u "$nobody" || :; }
