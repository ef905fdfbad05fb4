#!/bin/sh
# Creates the data directories of a new server, for use with ZOO_DATADIR_AUTOCREATE_DISABLE or db.autocreate=false.
ZOOBINDIR=$(dirname "$(readlink -f "$0")")
# shellcheck source=reference-server/image/bin/zkEnv.sh
. "$ZOOBINDIR/zkEnv.sh"

usage="Usage: $0 [--config DIR] [--configfile=FILE] [--myid=ID] [--force]
  --force deletes the existing data."
id=
force=false
while [ $# -gt 0 ]; do
    case $1 in
        --configfile=?*) ZOOCFG=${1#*=} ;;
        --configfile) ZOOCFG=${2:?$usage} && shift ;;
        --myid=?*) id=${1#*=} ;;
        --myid) id=${2:?$usage} && shift ;;
        --force) force=true ;;
        *) fail "$usage" ;;
    esac
    shift
done
case $id in
    *[!0-9]*) fail "The server ID must be a whole number, but is '$id'." ;;
esac

[ -r "$ZOOCFG" ] || fail "Cannot read $ZOOCFG."
data_dir=$(config_value dataDir)
[ -n "$data_dir" ] || fail "$ZOOCFG does not set dataDir."
log_dir=$(config_value dataLogDir)
for dir in "$data_dir" "${log_dir:-$data_dir}"; do
    $force || [ ! -e "$dir/version-2" ] || fail "$dir already contains data. Use --force to delete it."
done

set -e
for dir in "$data_dir" "${log_dir:-$data_dir}"; do
    rm -rf "$dir/version-2" "$dir/myid" "$dir/baton-awaits-data"
    (umask 077 && mkdir -p "$dir/version-2")
done
if [ -n "$id" ]; then
    echo "$id" >"$data_dir/myid"
    echo "Initialized $data_dir for the server with ID $id."
else
    echo "Initialized $data_dir. A member of an ensemble also needs its ID in $data_dir/myid."
fi
# With db.autocreate=false, this file allows one start without data. The server looks for it beside the log.
touch "${log_dir:-$data_dir}/initialize"
