# shellcheck shell=sh disable=SC2034
# Sets SHARED_CLASSES to a JVM option for running JAR with JAVA. If a class data sharing (CDS) archive exists, the option
# points to it, and the program starts faster.
#
# The archive can be beside the jar, as in the container image. Elsewhere the first start of each version writes one to a
# cache. Never to /tmp: Java trusts the archive, and other users can write there.
SHARED_CLASSES=-Xshare:auto
archive=${JAR%.jar}.jsa
# The inode number and ctime change with each upgrade, whereas the size and mtime can stay the same.
if [ ! -e "$archive" ] && versions=$(stat -L -c %i-%Z "$JAR" "$(command -v "$JAVA")" 2>/dev/null); then
    cache=${CACHE_DIRECTORY:-${XDG_CACHE_HOME:-${HOME:-/dev/null}/.cache}/baton}
    archive=$cache/${JAR##*/}
    archive=${archive%.jar}
    for version in $versions; do archive=$archive-$version; done
    archive=$archive.jsa
    [ -e "$archive" ] || (
        # Every shell that this runs in has -O, although POSIX does not.
        # shellcheck disable=SC3067
        mkdir -p "$cache" && [ -O "$cache" ] || exit
        # One process writes the archive, and others start without it. If it fails, the next attempt is a day later.
        find "$cache" -name 'baton*.new' -mtime +0 -exec rm -rf {} +
        mkdir "$archive.new" || exit
        trap 'rm -rf "$archive.new"' HUP INT TERM
        # These can choose another collector, or start an agent that is meant for another program.
        unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
        # A power failure must not leave a partial archive, which would crash Java.
        "$JAVA" -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ArchiveClassesAtExit="$archive.new/classes" \
            -Djava.io.tmpdir="$archive.new" -jar "$JAR" --load-classes </dev/null &&
            sync "$archive.new/classes" && mv "$archive.new/classes" "$archive" && rm -rf "$archive.new"
        # Other servers can still use the archives of the last versions.
        # shellcheck disable=SC2012
        cd "$cache" && ls -td baton*.jsa* | tail -n +5 | xargs rm -rf
    ) >/dev/null 2>&1 || true
fi
[ ! -e "$archive" ] || SHARED_CLASSES=-XX:SharedArchiveFile=$archive
