#!/bin/sh
# The owner's script for a minor upgrade: a local Ansible play.
set -eu
cat >/root/upgrade.yml <<'PLAY'
- hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Install the newer packages
      ansible.builtin.apt:
        deb: /srv/packages/newer/{{ item }}.deb
      loop: [client, postgresql]
PLAY
echo "$MOULT_NODE $MOULT_SERVICE_VERSION" >>/root/upgrades
ansible-playbook -i localhost, /root/upgrade.yml
