#!/bin/sh
# Starts a command in the container, by default the server. As in the official ZooKeeper image, zkServer.sh does not run
# as root, and the command finds a zoo.cfg and a myid that were made from the ZOO_* variables.
set -e

# If the arguments start with an option, they are passed to the server.
case "${1:-}" in
    '' | -*) set -- zkServer.sh start-foreground "$@" ;;
esac

if [ "$1" = zkServer.sh ] && [ "$(id -u)" = 0 ]; then
    mkdir -p "$ZOO_CONF_DIR" "$ZOO_DATA_DIR" "$ZOO_DATA_LOG_DIR" "$ZOO_LOG_DIR"
    # A mounted configuration keeps its owner. The server needs the directory only to create zoo.cfg in it.
    [ -e "$ZOO_CONF_DIR/zoo.cfg" ] || chown zookeeper "$ZOO_CONF_DIR" 2>/dev/null || true
    # Network file systems often refuse chown but allow writing. If they do not, the server says so.
    chown -R zookeeper "$ZOO_DATA_DIR" "$ZOO_DATA_LOG_DIR" "$ZOO_LOG_DIR" ||
        echo "Cannot make zookeeper the owner of the volumes. Starting the server anyway." >&2
    if setpriv --reuid=1000 --regid=1000 --clear-groups true 2>/dev/null; then
        exec setpriv --reuid=1000 --regid=1000 --clear-groups "$0" "$@"
    fi
    exec busybox su -p -s /bin/sh zookeeper -- -c 'exec "$@"' sh "$0" "$@"
fi

# Succeeds if the file exists or can be created.
is_available() {
    [ -e "$1/$2" ] || [ -w "$1" ] || [ ! -e "$1" ]
}

# A custom command may append to the files or edit them before it starts the server.
case "${ZOOCFG:-}$1 ${2:-} ${3:--}" in
    # The server writes the files itself, which saves the start of a JVM. Clients do not need them.
    'zkServer.sh start-foreground -'* | 'baton '* | 'zkCli.sh '*) ;;
    *)
        # A container with a read-only file system can still run tools.
        if is_available "$ZOO_CONF_DIR" zoo.cfg && is_available "$ZOO_DATA_DIR" myid; then
            if [ ! -e "$ZOO_CONF_DIR/zoo.cfg" ] || [ ! -e "$ZOO_DATA_DIR/myid" ]; then
                java -XX:TieredStopAtLevel=1 -jar /app/baton-server.jar --write-config
            fi
        fi
        ;;
esac
exec "$@"
