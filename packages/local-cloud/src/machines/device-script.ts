/** The name of the script in an instance's boot directory that replaces udev for block devices. */
export const deviceScriptFile = 'device';

/** The host's list of a machine's block devices: one `path minor by-id-name nvme-name` line per attached volume. */
export const deviceList = 'devices';

/**
 * Returns the script that replaces udev in a container. It creates each volume's device node and its links: `/dev/xvdf` for `/dev/sdf`, the
 * NVMe name, the volume id, and the file system's label and UUID. Its `wait` command refreshes the label and UUID links, because a file
 * system may have been created since the attach.
 */
export function deviceScript(directory: string): string {
  return `#!/bin/sh
list=${directory}/${deviceList}

signs() { # path
  blkid -p -o udev "$1" 2>/dev/null | while IFS='=' read -r key value; do
    case $key in
    ID_FS_UUID_ENC) by=/dev/disk/by-uuid ;;
    ID_FS_LABEL_ENC) by=/dev/disk/by-label ;;
    *) continue ;;
    esac
    mkdir -p "$by" && ln -sfn "../../\${1#/dev/}" "$by/$value"
  done
}

appear() { # path, minor, by-id name, NVMe name
  node=\${1#/dev/}
  rm -f "$1"
  mknod -m 660 "$1" b 7 "$2" && chgrp disk "$1"
  mkdir -p /dev/disk/by-id && ln -sfn "../../$node" "/dev/disk/by-id/$3"
  ln -sfn "$node" "/dev/$4"
  case $node in sd*) ln -sfn "$node" "/dev/xvd\${node#sd}" ;; esac
  signs "$1"
}

disappear() { # path
  node=\${1#/dev/}
  for link in /dev/xvd* /dev/nvme* /dev/disk/by-*/*; do
    case $(readlink "$link") in "$node" | "../../$node") rm -f "$link" ;; esac
  done
  rm -f "$1"
}

each() { # verb
  while read -r path minor name nvme; do "$1" "$path" "$minor" "$name" "$nvme"; done <"$list"
}

case $1 in
boot) each appear ;;
appear | disappear) "$@" ;;
wait)
  until each signs; [ -b "$2" ]; do sleep 0.5; done
  ;;
esac
`;
}
