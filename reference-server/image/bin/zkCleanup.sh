#!/bin/sh
# Apache ZooKeeper's script of this name deletes old snapshots and logs. Baton's server does that itself, because only
# it knows which snapshots are usable. This script tells an existing cron job whether the server is configured to do so.
ZOOBINDIR=$(dirname "$(readlink -f "$0")")
# shellcheck source=reference-server/image/bin/zkEnv.sh
. "$ZOOBINDIR/zkEnv.sh"

[ -r "$ZOOCFG" ] || fail "Cannot read $ZOOCFG."
interval=$(config_value 'autopurge\.purgeInterval')
if [ -z "$interval" ]; then
    echo "Nothing was deleted: the server deletes old snapshots and logs when the disk is nearly full. To have them" \
        "deleted sooner, set autopurge.purgeInterval=1 in $ZOOCFG. You can remove this job." >&2
    exit
fi
case $interval in *[0-9]) interval=${interval}h ;; esac
if ! [ "${interval%%[a-zA-Z]*}" -gt 0 ] 2>/dev/null; then
    fail "Nothing was deleted: only the server deletes old snapshots and logs. Set autopurge.purgeInterval=1 and" \
        "autopurge.snapRetainCount in $ZOOCFG, and restart the server."
fi
echo "Nothing was deleted: the server deletes old snapshots and logs every $interval, and keeps" \
    "autopurge.snapRetainCount snapshots. You can remove this job." >&2
