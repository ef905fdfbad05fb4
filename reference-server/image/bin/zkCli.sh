#!/bin/sh
# Runs one command of ZooKeeper's shell, for example: zkCli.sh -server zoo1:2181 ls /
# Without a command, it runs each line of the standard input.
ZOOBINDIR=$(dirname "$(readlink -f "$0")")
# shellcheck source=reference-server/image/bin/zkEnv.sh
. "$ZOOBINDIR/zkEnv.sh"
# shellcheck disable=SC2086
exec "$JAVA" "$SHARED_CLASSES" $TOOL_FLAGS ${CLIENT_JVMFLAGS:-} -cp "$JAR" dev.baton.server.main.ShellCommand "$@"
