# Libraries of PostgreSQL 15 that Debian 13 has only under newer names, from Debian 12: from the same archives as the base's own packages, and
# with their signatures.
set -eu
export DEBIAN_FRONTEND=noninteractive
[ -n "$MOULT_PARAMETER_OLDER_PACKAGES" ] || exit 0
own=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
work=$(mktemp -d)
mkdir -p "$work/sources" "$work/lists/partial" "$work/archives/partial"
list='' parts=''
eval "$(apt-config shell list Dir::Etc::SourceList/f parts Dir::Etc::SourceParts/d)"
# Use only bookworm and bookworm-security: Debian archives the other suites, such as backports, years earlier. They become duplicates of
# bookworm, which apt accepts.
for file in "$list" "$parts"/*.list "$parts"/*.sources; do
  [ ! -f "$file" ] || sed -E "s/\b$own(-backports(-sloppy)?|(-proposed)?-updates)?\b/bookworm/g" "$file" >"$work/sources/${file##*/}"
done
older() {
  apt-get -q -o Dir::Etc::SourceList=/dev/null -o "Dir::Etc::SourceParts=$work/sources" -o "Dir::State::Lists=$work/lists" \
    -o "Dir::Cache=$work" "$@"
}
older update
cd "$work"
# shellcheck disable=SC2086 # a list of names
older download $MOULT_PARAMETER_OLDER_PACKAGES
apt-get -q install -y --no-install-recommends "$work"/*.deb
cd /
rm -rf "$work"
