#!/bin/sh
# Accepts the arguments of ZooKeeper's zkCli.sh, for example: zkCli.sh -server zk1:2181 ls /
# Without a command it starts the shell.
ZOOBINDIR=$(dirname "$(readlink -f "$0")")
# The archive and the image have zkEnv.sh in this directory, but a source tree does not.
env_script=$ZOOBINDIR/zkEnv.sh
[ -e "$env_script" ] || env_script=$ZOOBINDIR/../../../reference-server/image/bin/zkEnv.sh
# shellcheck source=reference-server/image/bin/zkEnv.sh
. "$env_script"

client_file=
while [ $# -gt 0 ]; do
    case $1 in
        -server) export BATON_CONNECT="${2:?-server needs host:port}" && shift ;;
        -client-configuration) client_file=${2:?-client-configuration needs a file} && shift ;;
        -timeout) : "${2:?-timeout needs milliseconds}" && shift ;;
        -r) export BATON_ALLOW_STALE=true ;;
        -waitforconnection | -cmd) ;;
        *) break ;;
    esac
    shift
done
if [ -n "$client_file" ] && [ ! -r "$client_file" ]; then
    echo "Cannot read $client_file." >&2
    exit 2
fi
flags="${CLIENT_JVMFLAGS:-} ${JVMFLAGS:-}"

# Prints a setting of ZooKeeper's client. As in that client, the file overrides the system properties.
setting() {
    {
        # A backslash in a flag is not an escape.
        # shellcheck disable=SC2086
        printf '%s\n' $flags | sed -n -e 's/\\/&&/g' -e 's/^-D//p'
        [ -z "$client_file" ] || cat "$client_file"
    } | property_value "$1"
}

# Exports the variable $2 with the value of the setting zookeeper.$1, if there is one.
use() {
    value=$(setting "zookeeper.$1")
    [ -z "$value" ] || export "$2=$value"
}

# Like use, for a password that can also be in a file.
use_password() {
    use "$1" "$2"
    value=$(setting "zookeeper.$1Path")
    if [ -n "$value" ]; then
        value=$(tr -d '\r' <"$value") || exit 2
        export "$2=$value"
    fi
}

if [ -n "$client_file${CLIENT_JVMFLAGS:-}${JVMFLAGS:-}" ]; then
    use client.secure BATON_TLS
    # JVMFLAGS also applies to the server, so the stores that it names mean nothing unless the client uses TLS.
    if [ "${BATON_TLS:-false}" != false ]; then
        use ssl.trustStore.location BATON_TLS_TRUST
        use_password ssl.trustStore.password BATON_TLS_TRUST_PASSWORD
        key_store=ssl.client.keyStore
        [ -n "$(setting zookeeper.$key_store.location)" ] || key_store=ssl.keyStore
        use $key_store.location BATON_TLS_CERTIFICATE
        use_password $key_store.password BATON_TLS_PASSWORD
        for name in protocol enabledProtocols ciphersuites crl ocsp context.supplier.class; do
            case $(setting "zookeeper.ssl.$name") in
                '' | false) ;;
                *) echo "Warning: this shell ignores zookeeper.ssl.$name, and uses the JVM's TLS settings." >&2 ;;
            esac
        done
    fi
    jaas=$(setting java.security.auth.login.config)
    section=$(setting zookeeper.sasl.clientconfig)
    if [ -n "$jaas" ] && [ "$(setting zookeeper.sasl.client)" != false ] &&
        grep -Eqs "(^|[[:space:];])${section:-Client}[[:space:]]*(\{|\$)" "$jaas"; then
        echo "Warning: this shell does not support SASL, and does not log in with $jaas." \
            "Set BATON_AUTH=digest:USER:PASSWORD, or use a client certificate." >&2
    fi
fi

# The remaining flags may choose a garbage collector or start an agent, which would conflict with the server or the tool.
java_flags=${ZK_CLIENT_HEAP:+-Xmx${ZK_CLIENT_HEAP}m}
for flag in $flags; do
    case $flag in
        -Djava.net.* | -Djavax.net.*) java_flags="$java_flags $flag" ;;
    esac
done
export BATON_JAVA_OPTS="$java_flags ${BATON_JAVA_OPTS:-}"

[ $# -gt 0 ] || set -- shell
case $1 in
    # Only the shell has these commands. Scripts use a lone "quit" to check that a server accepts sessions.
    quit | close | connect | history | printwatches | redo)
        printf '%s\n' "$*" | "$ZOOBINDIR/baton" shell
        exit
        ;;
esac
exec "$ZOOBINDIR/baton" "$@"
