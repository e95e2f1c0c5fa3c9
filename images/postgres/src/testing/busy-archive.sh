#!/bin/sh
# A stand-in for pgBackRest that lists days of WAL at 20 MB/s, with a base backup at the start of each day. Other commands go to "$0.real".
# "$0.conf" sets `days`, `stanza`, `now`, and `delay`: the seconds that S3 takes for a request of up to 1,000 names.
set -eu
. "$0.conf"
newest=$((10000 * 256 + 99))
oldest=$(((10000 - 403 * days) * 256))

respond() { # requests, awk program
  echo "$request" >>"${BUSY_ARCHIVE_LOG:-/dev/null}"
  [ "$delay" = 0 ] || sleep "$(awk "BEGIN { print $1 * $delay }")"
  exec awk -v newest="$newest" -v oldest="$oldest" -v now="$now" -v stanza="$stanza" -v directory="${directory:-0}" '
    function name(number) { return sprintf("00000001%08X%08X", int(number / 256), number % 256) }
    function upload(number) { return sprintf("%d", now - (newest - number) * 0.8389) }
    BEGIN { '"$2"' }'
}

request=$*
case $request in
info* | *" info") respond 3 'printf "[{\"name\":\"%s\",\"status\":{\"code\":0},\"db\":[{\"version\":\"17\"}],\"backup\":[", stanza
  for (number = oldest + 7; number < newest - 256; number += 403 * 256)
    printf "%s{\"label\":\"B\",\"type\":\"full\",\"timestamp\":{\"stop\":%s},\"archive\":{\"start\":\"%s\",\"stop\":\"%s\"},\"lsn\":{\"stop\":\"%X/7000100\"}}",
      (number == oldest + 7 ? "" : ","), upload(number), name(number), name(number), int(number / 256)
  print "]}]"' ;;
repo-ls*/17-1/*)
  directory=$((0x${request##*/00000001}))
  respond 1 'printf "{\".\":{\"type\":\"path\"}"
    for (number = directory * 256; number < (directory + 1) * 256 && number <= newest; number++)
      printf ",\"%s-%040d.zst\":{\"type\":\"file\",\"size\":4000000,\"time\":%s}", name(number), 0, upload(number)
    print "}"' ;;
repo-ls*/17-1) respond $((403 * days / 1000 + 1)) 'printf "{\".\":{\"type\":\"path\"}"
  for (number = oldest; number <= newest; number += 256) printf ",\"%s\":{\"type\":\"path\"}", substr(name(number), 1, 16)
  print "}"' ;;
repo-ls*) respond 1 'print "{\".\":{\"type\":\"path\"},\"17-1\":{\"type\":\"path\"},\"archive.info\":{\"type\":\"file\"}}"' ;;
*) exec "$0.real" "$@" ;;
esac
