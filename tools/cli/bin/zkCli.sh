#!/bin/sh
# Accepts the arguments of ZooKeeper's zkCli.sh, for example: zkCli.sh -server zk1:2181 ls /
# Without a command it starts the shell.
FILE=
while [ $# -gt 0 ]; do
    case $1 in
        -server) export BATON_CONNECT="$2"; shift 2 ;;
        -client-configuration) FILE=$2; shift 2 ;;
        -timeout) shift 2 ;;
        -r) export BATON_READ_ONLY=true; shift ;;
        -waitforconnection) shift ;;
        *) break ;;
    esac
done

# Sets the variable $2 to the value of the setting $1 of ZooKeeper's client, if there is one.
use() {
    VALUE=$({
        [ -z "$FILE" ] || cat "$FILE"
        printf '%s\n' ${CLIENT_JVMFLAGS:-} | sed 's/^-D//'
    } | sed -n "s/^zookeeper\.$1 *= *//p" | tail -n 1)
    [ -z "$VALUE" ] || export "$2=$VALUE"
}
if [ -n "$FILE${CLIENT_JVMFLAGS:-}" ]; then
    use client.secure BATON_TLS
    use ssl.trustStore.location BATON_TLS_TRUST
    use ssl.trustStore.password BATON_TLS_TRUST_PASSWORD
    use ssl.keyStore.location BATON_TLS_CERTIFICATE
    use ssl.keyStore.password BATON_TLS_PASSWORD
fi
[ $# -gt 0 ] || set -- shell
exec "$(dirname "$(readlink -f "$0")")/baton" "$@"
