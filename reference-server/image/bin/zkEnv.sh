# shellcheck shell=sh disable=SC2034
# Finds the configuration, Java and the class path for the other scripts. It reads the same files and variables as Apache
# ZooKeeper's script of this name, and sets ZOOCFGDIR, ZOOCFG, ZOO_LOG_DIR, JAVA and CLASSPATH as that script does.

fail() {
    echo "$*" >&2
    exit 1
}

# shellcheck disable=SC3028
ZOOBINDIR=$(cd "${ZOOBINDIR:-$(dirname "${BASH_SOURCE:-$0}")}" && pwd)
ZOOKEEPER_PREFIX=$(dirname "$ZOOBINDIR")

# The archive keeps all its files in one directory. The image uses the layout of the official image.
in_image=true
[ ! -e "$ZOOKEEPER_PREFIX/lib/baton-server.jar" ] || in_image=false

if [ "${1:-}" = --config ]; then
    ZOOCFGDIR=${2:?--config needs a directory}
elif $in_image && [ "${ZOOCFGDIR:-/conf}" = /conf ] && [ ! -e /conf/zoo.cfg ]; then
    # The image sets both variables to /conf, so changing only ZOO_CONF_DIR must be enough.
    ZOOCFGDIR=${ZOO_CONF_DIR:-/conf}
elif [ -z "${ZOOCFGDIR:-}" ]; then
    ZOOCFGDIR=$ZOOKEEPER_PREFIX/conf
    [ -e "$ZOOCFGDIR" ] || ZOOCFGDIR=$ZOOKEEPER_PREFIX/etc/zookeeper
fi

# Apache's scripts run in bash, so the operator's files may use its syntax. A small image has a bash that is only sh.
if [ -n "${BASH_VERSION:-}" ]; then
    # shellcheck disable=SC3040
    set +o posix
elif [ -e "$ZOOCFGDIR/zookeeper-env.sh" ] || [ -e "$ZOOCFGDIR/java.env" ]; then
    if [ -f "$0" ] && bash -c '[ -n "$BASH_VERSION" ]' 2>/dev/null; then
        exec bash "$0" "$@"
    fi
fi
[ "${1:-}" != --config ] || shift 2

# Returns whether an optional file exists, and exits if this shell would skip a part of it. A shell continues after most
# errors, and the server would then start without settings such as those that require authentication.
should_source() {
    [ -e "$1" ] || [ -L "$1" ] || return 1
    if [ ! -f "$1" ] || [ ! -r "$1" ]; then
        fail "Cannot read $1."
    elif [ -n "${BASH_VERSION:-}" ]; then
        # shellcheck disable=SC3028
        "$BASH" -O extglob -n "$1" || fail "Cannot use $1 because it has a syntax error."
    else
        # Bash syntax such as += is valid in sh, but means an unknown command. Only a trial run reveals that.
        # shellcheck disable=SC1090
        errors=$(set +x; { . "$1"; } 2>&1 >/dev/null) || true
        [ -z "$errors" ] || fail "Cannot use $1 without bash. Install bash, or use only POSIX sh syntax in it: $errors"
    fi
}

# Prints the path of a configuration file whose name is given with or without a directory.
config_path() {
    case $1 in
        */*) echo "$1" ;;
        *) echo "$ZOOCFGDIR/$1" ;;
    esac
}

# Prints the last value of the key that matches the pattern $1 in the properties file on the standard input. The tr
# reduces UTF-16 to ASCII, and the first sed removes UTF-8's byte order marks and carriage returns. The second drops
# comments, and joins a line that ends in an odd number of backslashes with the next one. The third selects the key and
# removes the escapes, as in "a\=b".
property_value() {
    LC_ALL=C tr -d '\000\376\377' |
        LC_ALL=C sed -e "s/^$(printf '\357\273\277')//" -e "s/$(printf '\r')\$//" |
        LC_ALL=C sed -e '/^[[:space:]]*[#!]/d' \
            -e :join -e '/[^\\]\(\\\\\)*\\$/{' -e '$!N' -e 's/\\\n[[:space:]]*//' -e 't join' -e '}' |
        LC_ALL=C sed -n -e 's/[[:space:]]*$//' -e 's/\\\(.\)/\1/g' \
            -e "s/^[[:space:]]*$1[[:space:]]*[=:[:space:]][[:space:]]*//p" | tail -n 1
}

# Prints the value of an option in the configuration file.
config_value() {
    property_value "\(zookeeper\.\)\{0,1\}$1" <"$ZOOCFG"
}

# The files are sourced outside of any function, where "declare" would create local variables.
if should_source "$ZOOCFGDIR/zookeeper-env.sh"; then
    # shellcheck disable=SC1091
    . "$ZOOCFGDIR/zookeeper-env.sh"
fi
ZOOCFG=$(config_path "${ZOOCFG:-zoo.cfg}")
if should_source "$ZOOCFGDIR/java.env"; then
    # shellcheck disable=SC1091
    . "$ZOOCFGDIR/java.env"
fi
ZOOCFG=$(config_path "$ZOOCFG")
export ZOO_LOG_DIR="${ZOO_LOG_DIR:-$ZOOKEEPER_PREFIX/logs}"

if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then
    export JAVA_HOME
    JAVA=$JAVA_HOME/bin/java
elif command -v java >/dev/null; then
    JAVA=java
else
    fail "Cannot find Java. Set JAVA_HOME, or add java to the PATH."
fi

JAR=${BATON_JAR:-/app/baton-server.jar}
$in_image || JAR=${BATON_JAR:-$ZOOKEEPER_PREFIX/lib/baton-server.jar}
# Other jars in lib can hold authentication providers or log appenders. The server's jar must come first for CDS.
CLASSPATH=$ZOOCFGDIR${CLASSPATH:+:$CLASSPATH}
for library in "$ZOOKEEPER_PREFIX"/lib/*.jar; do
    case ${library##*/} in
        '*.jar' | baton.jar | baton-server.jar) ;;
        *) CLASSPATH=$library:$CLASSPATH ;;
    esac
done
export CLASSPATH="$JAR:$CLASSPATH"

# A class data sharing (CDS) archive speeds up startup. The image has one next to the jar.
SHARED_CLASSES=-XX:SharedArchiveFile=${JAR%.jar}.jsa
[ -e "${JAR%.jar}.jsa" ] || SHARED_CLASSES=-Xshare:auto
# JAVA_TOOL_OPTIONS can have the server's options. Java would refuse a second collector, or an -Xms above this -Xmx.
TOOL_FLAGS="-XX:TieredStopAtLevel=1 -Xms8m -Xmx64m -Xlog:cds=off,cds+dynamic=off"
