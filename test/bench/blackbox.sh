#!/bin/bash
# Random faults against clusters with a shared disk. Exits with 1 if two hosts ever write to it at
# the same time, if its file system is damaged, if a cluster does not recover, or if a daemon does not
# survive a shortage.
#
#   usage: blackbox.sh [FAULTS [SEED [SETUP...]]]     default: 300 faults, seed 1, six labs; as root
#
#   SETUP   FENCED_PAIR FENCED_THREE FENCED_FIVE WATCHDOG_THREE
#
# Each SETUP is one lab; the labs run in parallel, share the faults, and use consecutive seeds.
# HEARTBEAT_HOME selects another build.
#
# The daemons run with keepalive 200ms and deadtime 2. Two lines of haresources name the resource
# test/lab/Writer, which appends a numbered record every 50 ms to a file that all hosts share. Like
# a mount, it outlives the daemon but not a power cut. The checker reads only that file. The fencing
# device and the watchdog are mocks that end all processes of a host.
#
# To the left of Writer, both lines have the agent Filesystem with a real ext4, for which each host has
# a loop device of its own (test/lab/shared-disk.sh). A client stores and syncs four files a second on
# it. The test fails if sysfs shows it open on two hosts at once, mounted or not. At the end all hosts
# lose power; e2fsck must then find no error, and every acknowledged file must have its content.
#
# The seed chooses:
#
#   fault      power cut; daemon killed or hung; full, inbound or outbound cut; only one peer
#              receives; service death; a reload that renames the groups, also with a daemon killed
#              halfway; move; hold; shortage of tasks, descriptors or memory; frozen disk
#   target     the writing host four times in five, otherwise another one
#   scripts    normal; a start or stop of the disk that takes 6 s, or that fails
#   duration   1.5 to 9 s, 3 s more with self-fencing; at most half a second beyond a takeover
#
# The test then repairs the fault, runs ha clear and restarts whatever is down. Within 90 s, all
# nodes must be members and one must write. A seed does not fix the scheduling; replays can differ.
#
# A hold is a freeze of the shared file system, or a private mount namespace with a copy of its mount,
# always on the writing host. Meanwhile the disk is moved, a service dies there, or the host loses power.
# The column "Holds" counts those that met an open file system, and "Files" the acknowledged files.
#
# In a shortage, the kernel refuses the requests of the target's daemon and its scripts; a frozen disk
# holds the daemon's logs and state (test/lab/shortages.sh). Meanwhile the target must answer a command,
# and run its monitors, move the disk or react to another host's power cut. For another 2 s, a few
# tasks, descriptors or pages are free, so that operations fail halfway. The daemon must survive,
# unless memory is short or a failing stop reboots its host, and an owner must hand over while its disk
# is frozen. Afterwards the target must report OK, take the disk, give it up when its monitor finds a
# dead service, and fence the next owner or have its watchdog armed. The column "With a refusal" counts
# the shortages in which the kernel's counters or the daemon's log show a refused or blocked request.
#
# After every 17 faults, a spare host joins as a node or witness. Then a random member is shut down
# or loses power, is removed, and becomes the spare host. The hosts get each new ha.cf in random
# order, and reload it, reload and restart, or stop and start. Two further faults, which FAULTS does
# not count, occur while the files differ. Afterwards the test repeats refused reloads, and confirms
# that the removed host is off if ha status asks for it. The change must complete within 90 s.
#
# Results: target/bench/blackbox.txt; each fault, and the logs of failures: target/bench/blackbox-*.log.
set -u
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"

faults=${1:-300} seed=${2:-1} setups=("${@:3}")
[ $# -gt 2 ] || setups=(FENCED_PAIR FENCED_THREE WATCHDOG_THREE FENCED_FIVE FENCED_PAIR FENCED_THREE)
[[ "$faults $seed ${setups[*]}" =~ ^[1-9][0-9]{0,5}\ [0-9]{1,18}(\ (FENCED_(PAIR|THREE|FIVE)|WATCHDOG_THREE))+$ ]] ||
    die "usage: blackbox.sh [FAULTS [SEED [FENCED_PAIR|FENCED_THREE|FENCED_FIVE|WATCHDOG_THREE]...]]"
[ "$(id -u)" = 0 ] || die "run it as root: hosts are made of network namespaces"
command -v nft >/dev/null || die "no nft: apt-get install nftables"
bash "$hosts" check_shortages && bash "$hosts" check_shared_disk || exit 1
mkdir -p "$results"
{
    run_java heartbeat4j.live.bench.BlackBoxBench "$results" "$faults" "$seed" "${setups[@]}"
    status=$?
    echo "$SECONDS s, $(nproc) CPUs, kernel $(uname -r), load $(cut -d' ' -f1-3 /proc/loadavg)"
    exit $status
} | tee "$results/blackbox.txt"
