# Sourced by archive: the WAL that a former primary had not archived. Its standbys have the same segments, but never archive them.
#
# Patroni 4.1 runs archive_command once for each such segment before a crash recovery or a rewind, and then discards the segment even if
# the command has failed (postgresql/rewind.py). After a clean shutdown that needs no rewind, it archives nothing. So the segments are
# copied to the data volume, and uploaded from there until that succeeds. The member does not wait for the archive to rejoin.
leftovers=$data/unarchived

# Fails unless the segment is safe. A partial segment is not needed, because the next timeline's first one has the same records.
keep_segment() { # absolute path
  case $1 in *.partial) return 0 ;; esac
  owner=$(read_stanza "${1%/pg_wal/*}")
  mkdir -p "$leftovers/$owner"
  if has_room "$leftovers" 0 20; then
    copy_segment "$1" "$leftovers/$owner"
    return
  fi
  # Safety rule: the copies never fill the volume. After a failed upload the other segments fail at once, or each would delay the rejoin.
  if [ -z "$(find "$run/work" -name upload-failed -mmin -5)" ]; then
    upload_segment "$owner" "$1" && return
    touch "$run/work/upload-failed"
  fi
  echo "archive: ${1##*/} is not archived, and the volume has no room to keep it" >&2
  return 1
}

copy_segment() { # path, folder
  part=$(mktemp "$2/part.XXXXXX")
  # PostgreSQL renames a segment before it reuses it, so the copy is intact if the name still exists afterwards.
  cp --sparse=always "$1" "$part" && sync "$part" && [ -e "$1" ] && mv "$part" "$2/${1##*/}" && sync "$2" && return
  rm -f "$part"
  return 1
}

# pgBackRest's error 45 says that the archive has the segment with other bytes, which another attempt cannot change.
upload_segment() { # stanza, path
  timeout 60 "$lib/pgbackrest" --stanza="$1" --no-archive-async archive-push "$2" || [ $? = 45 ]
}

# Keeps the segments of earlier timelines that a running standby has not archived, because its next restartpoint deletes them.
keep_ready_segments() { # data directory
  newest=$(find "$1/pg_wal" -maxdepth 1 -name '*.history' -printf '%f\n' | sort | tail -n 1)
  [ -n "$newest" ] || return 0
  for ready in "$1"/pg_wal/archive_status/????????????????????????.ready; do
    segment=$(basename "$ready" .ready)
    [ -e "$1/pg_wal/$segment" ] && [ $((0x${segment%????????????????})) -lt $((0x${newest%.history})) ] || continue
    keep_segment "$1/pg_wal/$segment"
    mv "$ready" "${ready%.ready}.done"
  done
}

upload_leftovers() {
  . "$run/settings"
  exec 8>"$run/work/upload.lock"
  flock 8
  if is_standby; then keep_ready_segments "$data/$(major_here)"; fi
  [ -d "$leftovers" ] || return 0
  # No backup within the retention needs these, and their stanza may be gone.
  find "$leftovers" -type f -mtime +$((days + 7)) -delete
  failures=0
  for folder in "$leftovers"/*; do
    for segment in "$folder"/????????????????????????; do
      [ -e "$segment" ] || continue
      upload_segment "${folder##*/}" "$segment" || { failures=$((failures + 1)); break; }
      rm "$segment"
    done
  done
  [ "$failures" = 0 ]
}
