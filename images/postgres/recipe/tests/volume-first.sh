# Without a data volume neither PostgreSQL nor its etcd runs, and neither can be made to run; nothing but moult-await starts them. Both end
# before the volume goes, PostgreSQL first, and neither ends with the other.
set -eu
has() { # unit, relation, other unit
  case " $(systemctl show -p "$2" --value "$1") " in
  *" $3 "*) ;;
  *) echo "$1 has no $2=$3"; exit 1 ;;
  esac
}
for unit in postgres.service etcd.service; do
  for relation in Requires BindsTo After; do has "$unit" "$relation" moult-data.service; done
  starters=$(find /etc/systemd/system /lib/systemd/system -path "*.wants/$unit")
  [ -z "$starters" ] || { echo "$unit is started at boot, volume or not: $starters"; exit 1; }
done
has postgres.service Wants etcd.service
has postgres.service After etcd.service
case " $(systemctl show -p Requires -p BindsTo --value postgres.service | tr '\n' ' ') " in
*' etcd.service '*) echo 'postgres.service ends with etcd.service'; exit 1 ;;
esac
if systemctl start postgres.service 2>/dev/null; then echo 'postgres.service started without its volume'; exit 1; fi
for folder in postgres etcd; do
  [ ! -e "/var/lib/moult/data/$folder" ] || { echo "there is data of $folder in the root file system"; exit 1; }
done
systemctl reset-failed postgres.service etcd.service moult-data.service 2>/dev/null || :
