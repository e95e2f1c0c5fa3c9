#!/bin/sh
# write.sh CLIENT FILE: inserts numbered rows with psql and the connection string in FILE, and prints the number of each acknowledged one.
number=0
while sleep 0.2; do
  number=$((number + 1))
  psql -Xqw "$(cat "$2")" -c "insert into writes values ('$1', $number)" && echo "$number"
done
