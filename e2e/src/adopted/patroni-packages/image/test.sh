set -eu
ls /srv/packages/etcd-server_*.deb
LANG=C.UTF-8 ansible-playbook --version </dev/null | cat
