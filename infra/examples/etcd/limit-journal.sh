#!/bin/sh
# Keeps the system journal from filling the root volume.
set -eu
mkdir -p /etc/systemd/journald.conf.d
printf '[Journal]\nSystemMaxUse=200M\n' >/etc/systemd/journald.conf.d/size.conf
