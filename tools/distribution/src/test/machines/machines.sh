#!/bin/sh
# Starts machines for a test, made of Linux namespaces. Each has its own systemd, processes, network address and files.
# They see the files of this machine, and what they write is lost when they end. This needs root, and systemd as a program.
#
#   unshare --mount --net machines.sh DIRECTORY JAVA_HOME ARCHIVE NAME...
#
# The machines zk1, zk2 ... have the addresses 10.0.7.1, 10.0.7.2 ..., and this script has 10.0.7.12. No other network
# reaches them. The script prints a line "NAME PID" for each machine, and ends them at the end of its input.
set -eu

# Becomes the first process of a machine. The directory is the root of its files.
boot() {
    exec 2>&3 3>&-
    name=$1 address=$2
    cd "$3"
    until ip link set eth0 up 2>/dev/null; do sleep 0.01; done
    ip link set lo up
    ip address add "$address/24" dev eth0
    hostname "$name"
    mount -t proc proc proc
    # A machine of the test must not change the kernel of this one.
    mount --bind proc/sys proc/sys
    mount -o remount,ro,bind proc/sys
    mount -t sysfs -o ro sysfs sys
    mount -t cgroup2 cgroup sys/fs/cgroup
    mount -t tmpfs tmpfs run
    mount -t tmpfs tmpfs tmp
    mount -t tmpfs -o mode=755 tmpfs dev
    mkdir dev/shm dev/pts
    mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
    ln -s pts/ptmx dev/ptmx
    ln -s /proc/self/fd dev/fd
    for device in null:3 zero:5 full:7 random:8 urandom:9; do
        mknod -m 666 "dev/${device%:*}" c 1 "${device#*:}"
    done
    mknod -m 666 dev/tty c 5 0
    pivot_root . mnt
    cd /
    umount -l /mnt
    exec env -i container=test /lib/systemd/systemd --unit=basic.target </dev/null >/dev/null 2>&1
}

if [ "$1" = boot ]; then
    shift
    boot "$@"
fi

dir=$1 java=$2 archive=$3
shift 3
mount -t tmpfs machines "$dir"
mkdir -p "$dir/cgroup" "$dir/common/opt" "$dir/common/etc" "$dir/common/usr/local/bin" "$dir/common/usr/local/java"
mount -t cgroup2 machines "$dir/cgroup"
ip link set lo up
ip link add lan type bridge
ip address add 10.0.7.12/24 dev lan
ip link set lan up

common=$dir/common
tar xzf "$archive" -C "$common/opt"
(cd "$common/opt" && ln -s baton-* baton)
cp "$(dirname "$0")/ssh" "$(dirname "$0")/scp" "$common/usr/local/bin/"
ln -s /usr/local/java/bin/java "$common/usr/local/bin/java"
echo 127.0.0.1 localhost >"$common/etc/hosts"
number=0
for name; do
    number=$((number + 1))
    echo "10.0.7.$number $name" >>"$common/etc/hosts"
done

pids='' groups=''
# shellcheck disable=SC2086
shut_down() {
    [ -n "$pids" ] || return 0
    kill -KILL $pids 2>/dev/null || true
    # A process that is writing to a frozen disk dies only after the thaw.
    for disk in "$dir"/*/root/var/lib/baton; do fsfreeze --unfreeze "$disk" 2>/dev/null || true; done
    wait
    find $groups -depth -type d -exec rmdir {} \;
}
trap shut_down EXIT
trap 'exit 1' HUP INT PIPE TERM

number=0
for name; do
    number=$((number + 1))
    root=$dir/$name/root
    group=$dir/cgroup/baton-$$-$name
    mkdir -p "$root" "$dir/$name/upper" "$dir/$name/work" "$group"
    mount -t overlay -o "lowerdir=$common:/,upperdir=$dir/$name/upper,workdir=$dir/$name/work" overlay "$root"
    mount --bind "$java" "$root/usr/local/java"
    echo "$name" >"$root/etc/hostname"
    # The units of this machine do not belong to a machine of the test.
    units=$root/etc/systemd/system
    rm -rf "$units"/*
    ln -s /dev/null "$units/systemd-modules-load.service"
    mkdir "$units/sockets.target.wants"
    ln -s ../ssh.socket "$units/sockets.target.wants/"
    cp "$(dirname "$0")/ssh.socket" "$(dirname "$0")/ssh@.service" "$units/"
    # A separate disk, which a test can fill and freeze.
    truncate -s 4G "$dir/$name/disk"
    mkfs.ext4 -q "$dir/$name/disk"
    mkdir -p "$root/var/lib/baton"
    mount -o loop "$dir/$name/disk" "$root/var/lib/baton"
    sh -c 'echo 0 >"$1/cgroup.procs" && shift && exec "$@"' sh "$group" \
        setpriv --pdeathsig KILL unshare --mount --net --uts --ipc --pid --cgroup --fork --kill-child \
        sh "$0" boot "$name" "10.0.7.$number" "$root" 3>&2 2>/dev/null </dev/null &
    until child=$(cat "/proc/$!/task/$!/children" 2>/dev/null) && [ -n "$child" ]; do sleep 0.01; done
    child=${child% }
    pids="$pids $child"
    groups="$groups $group"
    ip link add "$name" type veth peer name eth0 netns "$child"
    ip link set "$name" master lan up
    echo "$name $child"
done

# The test closes the input, or its process has ended.
cat >/dev/null
