#!/bin/sh
# Collects under /tree the files that the image adds to its base. Only the Dockerfile runs this script.
#
# All files get the same time, so that two builds differ only in the CDS archive. Which classes the server loads
# depends on the timing of its threads.
set -e
home=/apache-zookeeper-baton

# Small base images have a busybox, but no links for all of its commands.
if [ -x /bin/busybox ]; then
    for tool in awk chmod chown cut dirname expr hostname od readlink sed seq sort tee touch whoami; do
        case "$(command -v $tool)" in /*) ;; *) /bin/busybox ln -sf /bin/busybox $home/bin/$tool ;; esac
    done
fi

same_time() {
    find "$@" -exec touch -h -d '2026-01-01 00:00:00' {} +
}

# Stores the classes that a program loads in an archive beside its jar. Java reads it faster than the jar, and ignores
# it if the jar's timestamp has changed.
archive_classes() {
    java -Xshare:off -XX:DumpLoadedClassList=/tmp/classes -jar "$1" --load-classes
    sort -u /tmp/classes >/tmp/sorted
    java -Xshare:dump -XX:SharedClassListFile=/tmp/sorted -XX:SharedArchiveFile="${1%.jar}.jsa" \
        -cp "$1" >/tmp/log 2>&1 || {
        tail -5 /tmp/log
        rm -f "${1%.jar}.jsa"
    }
}
same_time /app
archive_classes /app/baton-server.jar

# The command line finds its jar in lib.
mkdir $home/lib
if [ -e /app/baton.jar ]; then
    mv /app/baton.jar $home/lib/
    mv /app/baton /app/*.sh $home/bin/
    same_time $home/lib
    archive_classes $home/lib/baton.jar
fi

mkdir -p /tree/etc /tree/conf /tree/data /tree/datalog /tree/logs
if ! command -v bash; then
    mkdir /tree/bin
    printf '#!/bin/sh\nexec /bin/sh "$@"\n' >/tree/bin/bash
    chmod 755 /tree/bin/bash
fi
cp /etc/passwd /tree/etc/passwd
grep -q '^zookeeper:' /tree/etc/passwd || echo 'zookeeper:x:1000:1000::/data:/bin/sh' >>/tree/etc/passwd
cp /etc/group /tree/etc/group
grep -q '^zookeeper:' /tree/etc/group || echo 'zookeeper:x:1000:' >>/tree/etc/group
rm $home/assemble.sh
mv $home/docker-entrypoint.sh /tree/
ln -s /app/baton-server.jar $home/zookeeper-baton.jar
ln -s /conf $home/conf
cp -a $home /app /tree/
chmod -R go+rX /tree
chmod 755 /tree/docker-entrypoint.sh /tree$home/bin/*
chown -R 1000:1000 /tree/conf /tree/data /tree/datalog /tree/logs
same_time /tree
