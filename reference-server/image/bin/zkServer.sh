#!/bin/sh
# Starts, stops and examines the server with the commands of Apache ZooKeeper's script of this name.
#
#   zkServer.sh [--config DIR] {start-foreground|start|stop|restart|status|version|print-cmd} [FILE] [OPTION...]
ZOOBINDIR=$(dirname "$(readlink -f "$0")")
# shellcheck source=reference-server/image/bin/zkEnv.sh
. "$ZOOBINDIR/zkEnv.sh"

START_SECONDS_MAX=10
STOP_SECONDS_MAX=60

action=${1:-}
[ $# -eq 0 ] || shift
from_variables=$in_image
conf_dir=${ZOO_CONF_DIR:-/conf}
case "${1:-}" in
    '' | -*) [ "$ZOOCFG" = "$ZOOCFGDIR/zoo.cfg" ] || from_variables=false ;;
    *)
        ZOOCFG=$(config_path "$1")
        from_variables=false
        shift
        ;;
esac
# A missing file in another directory is a wrong path or a missing mount. Defaults would start an open, standalone server.
if [ ! -e "$ZOOCFG" ] && [ "${ZOOCFGDIR%/}" != "${conf_dir%/}" ]; then
    from_variables=false
fi
if $from_variables; then
    # The server reads the variables of the container, and creates zoo.cfg and myid if they are missing.
    export ZOO_CONF_DIR="$ZOOCFGDIR"
    set -- --environment "$@"
else
    set -- "$ZOOCFG" "$@"
fi

# Monitoring scripts look for the name of Apache's main class with jps or pgrep. Only the release jars have that class.
main=dev.baton.server.main.BatonServerMain
[ ! -e "$ZOOKEEPER_PREFIX/lib/baton.jar" ] || main=org.apache.zookeeper.server.quorum.QuorumPeerMain

heap=-XX:MaxRAMPercentage=70
[ -z "${ZK_SERVER_HEAP:-}" ] || heap=-Xmx${ZK_SERVER_HEAP}m
# Java warns if the CDS archive does not match the operator's flags. It works without the archive, too.
flags="$heap -XX:+ExitOnOutOfMemoryError -Xlog:cds=off,cds+dynamic=off --enable-native-access=ALL-UNNAMED"
if [ "${JMXDISABLE:-false}" = false ]; then
    jmx=-Dcom.sun.management.jmxremote
    if [ -n "${JMXPORT:-}" ]; then
        flags="$flags $jmx.port=$JMXPORT $jmx.authenticate=${JMXAUTH:-false} $jmx.ssl=${JMXSSL:-false}"
        flags="$flags${JMXHOSTNAME:+ -Djava.rmi.server.hostname=$JMXHOSTNAME}"
    elif [ -n "${JMXLOCALONLY:-}" ]; then
        flags="$flags $jmx $jmx.local.only=$JMXLOCALONLY"
    fi
fi
[ -z "${ZOO_DATADIR_AUTOCREATE_DISABLE:-}" ] || flags="$flags -Dzookeeper.datadir.autocreate=false"
own_flags="${SERVER_JVMFLAGS:-} ${JVMFLAGS:-}"

# shellcheck disable=SC3028
log_name=zookeeper-${USER:-}-server-${HOSTNAME:-$(uname -n)}
output=$ZOO_LOG_DIR/$log_name.out
mark=

# Runs "$1 java ..." with the server's command line. The other arguments are passed to the server.
run_server() {
    launcher=$1
    shift
    # The operator's flags come last, so that they override the others. Paths stay separate because of spaces.
    # shellcheck disable=SC2086
    set -- $own_flags -cp "$CLASSPATH" "$main" "$@"
    [ ! -e "$ZOOCFGDIR/jvm.options" ] || set -- "@$ZOOCFGDIR/jvm.options" "$@"
    [ ! -e "$ZOOCFGDIR/logback.xml" ] || set -- "-Dlogback.configurationFile=$ZOOCFGDIR/logback.xml" \
        "-Dzookeeper.log.dir=$ZOO_LOG_DIR" "-Dzookeeper.log.file=${ZOO_LOG_FILE:-$log_name.log}" "$@"
    # shellcheck disable=SC2086
    $launcher "$JAVA" ${mark:+"$mark"} "$SHARED_CLASSES" $flags "$@"
}

print_quoted() {
    printf '%s\n' "$@" | sed -e 's/["$`\\]/\\&/g' -e 's/.*/"&"/' | tr '\n' ' '
    echo
}

# The small test image has a CDS archive, but not this script.
archive_classes() {
    # shellcheck source=tools/cli/bin/class-archive.sh
    [ ! -e "$ZOOBINDIR/class-archive.sh" ] || . "$ZOOBINDIR/class-archive.sh"
}

# Sets pid_file. Like Apache's, it is in dataDir, where service managers and the previous server's script expect it.
find_pid_file() {
    pid_file=${ZOOPIDFILE:-}
    if [ -z "$pid_file" ]; then
        [ -r "$ZOOCFG" ] || fail "Cannot read $ZOOCFG, which names the directory of the pid file."
        data_dir=$(config_value dataDir)
        pid_file=${data_dir:-data}/zookeeper_server.pid
    fi
}

# Returns whether the process in the pid file is this server. After a reboot, another process can have its PID, even
# another server on this machine.
is_running() {
    pid=$(cat "$pid_file" 2>/dev/null) || return 1
    line=$(tr '\0' ' ' 2>/dev/null <"/proc/$pid/cmdline") || line=$(ps -ww -o args= -p "$pid" 2>/dev/null) || return 1
    case " $line " in
        *" $(mark_of_pid_file) "*) return 0 ;;
        *" -Dbaton.pidfile="*) return 1 ;;
        # Apache's script has started this server, which is about to be replaced.
        *QuorumPeerMain*) return 0 ;;
        *) return 1 ;;
    esac
}

mark_of_pid_file() {
    echo "-Dbaton.pidfile=$(readlink -f "$(dirname "$pid_file")")/${pid_file##*/}"
}

# Waits for a fifth of a second. Returns false instead once the caller has waited for $1 seconds.
keep_waiting() {
    rounds=$((rounds + 1))
    [ "$rounds" -le $(($1 * 5)) ] && sleep 0.2
}

start() {
    if $from_variables && [ ! -e "$ZOOCFG" ]; then
        # shellcheck disable=SC2086
        "$JAVA" "$SHARED_CLASSES" $TOOL_FLAGS -jar "$JAR" --write-config || exit
    fi
    find_pid_file
    printf 'Starting zookeeper ... '
    if is_running; then
        echo "already running as process $pid."
        exit 1
    fi
    pid_dir=$(dirname "$pid_file")
    if [ -z "${ZOOPIDFILE:-}" ] && [ ! -d "$pid_dir" ]; then
        if [ -n "${ZOO_DATADIR_AUTOCREATE_DISABLE:-}" ]; then
            echo "FAILED TO START"
            fail "The data directory $pid_dir is missing. Check whether its disk is mounted, or run zkServer-initialize.sh."
        fi
        # The server would also create its data directory for the owner only.
        (umask 077 && mkdir -p "$pid_dir") || true
    fi
    # Checking first avoids a running server that "stop" cannot find.
    if ! mkdir -p "$pid_dir" || ! printf '' >"$pid_file"; then
        echo "FAILED TO WRITE PID"
        exit 1
    fi
    if ! mkdir -p "$ZOO_LOG_DIR" || ! printf '' >"$output"; then
        start_failed
    fi
    archive_classes
    mark=$(mark_of_pid_file)
    # This does the same as nohup, which a small busybox lacks.
    (trap '' HUP && run_server exec "$@") >>"$output" 2>&1 </dev/null &
    server=$!
    if ! printf %s "$server" >"$pid_file"; then
        kill "$server"
        echo "FAILED TO WRITE PID"
        exit 1
    fi
    # A server that reads much data, or logs elsewhere, counts as started if it is still running after this time.
    rounds=0
    until grep -q ' listening address=' "$output"; do
        keep_waiting $START_SECONDS_MAX || break
        kill -0 "$server" 2>/dev/null || start_failed
    done
    echo STARTED
}

start_failed() {
    echo "FAILED TO START"
    rm -f "$pid_file"
    [ ! -f "$output" ] || tail -n 20 "$output" >&2
    exit 1
}

stop() {
    find_pid_file
    printf 'Stopping zookeeper ... '
    if [ ! -e "$pid_file" ]; then
        if [ -d "$(dirname "$pid_file")" ] && [ ! -x "$(dirname "$pid_file")" ]; then
            stop_failed "Cannot look for $pid_file. Run this command as the user of the server."
        fi
        echo "no zookeeper to stop (could not find file $pid_file)"
        return
    fi
    [ -r "$pid_file" ] || stop_failed "Cannot read $pid_file. Run this command as the user of the server."
    if ! is_running; then
        echo "no zookeeper to stop (process $pid of $pid_file is not a running server)"
        rm -f "$pid_file"
        return
    fi
    kill "$pid" || stop_failed "Cannot send a signal to process $pid. Run this command as the user of the server."
    rounds=0
    while is_running; do
        keep_waiting $STOP_SECONDS_MAX || stop_failed "Process $pid is still running after $STOP_SECONDS_MAX seconds."
    done
    rm -f "$pid_file"
    echo STOPPED
}

stop_failed() {
    echo "FAILED TO STOP"
    fail "$1"
}

status() {
    set -- dev.baton.server.main.HealthProbe "$ZOOCFG"
    case ${CLIENT_JVMFLAGS:-} in
        *-Dzookeeper.ssl.*) set -- "$@" --tls ;;
    esac
    # System properties can be part of the configuration. JMX, agents and log files belong to the running server.
    properties=
    for flag in $own_flags ${CLIENT_JVMFLAGS:-}; do
        case $flag in
            -Dcom.sun.management.* | -Dlogback.*) ;;
            -D*) properties="$properties $flag" ;;
        esac
    done
    # jvm.options can contain passwords, so keep its lines out of the process list, as for the server.
    # shellcheck disable=SC2086
    { grep -s '^-D[^ ]*$' "$ZOOCFGDIR/jvm.options" | grep -Ev '^-D(com\.sun\.management|logback)\.' || true; } |
        "$JAVA" "$SHARED_CLASSES" $TOOL_FLAGS @/dev/stdin $properties -cp "$CLASSPATH" "$@" || {
        echo "Error contacting service. It is probably not running."
        exit 1
    }
}

case "$action" in
    start | start-foreground | stop | restart | status) echo "Using config: $ZOOCFG" >&2 ;;
esac
case "$action" in
    start-foreground)
        archive_classes
        [ -n "${ZOO_NOEXEC:-}" ] || run_server exec "$@"
        run_server command "$@"
        ;;
    start) start "$@" ;;
    stop) stop ;;
    restart)
        stop
        start "$@"
        ;;
    status) status ;;
    version)
        # shellcheck disable=SC2086
        exec "$JAVA" "$SHARED_CLASSES" $TOOL_FLAGS -jar "$JAR" --version
        ;;
    print-cmd) run_server print_quoted "$@" ;;
    print-classpath) echo "CLASSPATH=$CLASSPATH" ;;
    *) fail "Usage: $0 [--config DIR] {start|start-foreground|stop|version|restart|status|print-cmd} [FILE]" ;;
esac
