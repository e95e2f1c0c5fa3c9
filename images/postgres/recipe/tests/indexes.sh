# The program that rebuilds indexes can run here, and runs whenever PostgreSQL does.
set -eu
program=/usr/lib/moult/rebuild-indexes
runuser -u postgres -- python3 -B -c "import runpy, sys; sys.path.append('/usr/lib/moult'); runpy.run_path('$program')" || { echo "$program does not run"; exit 1; }
case " $(systemctl show -p Wants --value postgres.service) " in
*' postgres-indexes.service '*) ;;
*) echo 'postgres.service does not start postgres-indexes.service'; exit 1 ;;
esac
