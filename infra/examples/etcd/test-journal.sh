#!/bin/sh
set -eu
systemd-analyze cat-config systemd/journald.conf | grep -qx 'SystemMaxUse=200M'
