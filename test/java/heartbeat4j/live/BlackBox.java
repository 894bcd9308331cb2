package heartbeat4j.live;

import heartbeat4j.live.DiskCluster.Mode;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Injects faults into a {@link DiskCluster} and repairs them, without predicting any owner. */
final class BlackBox implements AutoCloseable {
    private static final String FENCED = PowerSwitch.LINE + "\nfence_delay 1";
    private static final String DIRECTIVES =
            """
            monitor Svc::web interval=1s timeout=20s fall=1 restart=0
            flap_damping off
            env STOPRETRYMAX=2
            """;

    /** How long a fault outlasts a takeover: ten records of an old owner that still writes. */
    private static final Duration AFTER_TAKEOVER = Duration.ofMillis(500);

    /** The configurations that guarantee a single writer. */
    enum Setup {
        FENCED_PAIR(2, FENCED),
        FENCED_THREE(3, FENCED),
        FENCED_FIVE(5, FENCED);

        final int nodes;
        private final String directives;

        Setup(int nodes, String directives) {
            this.nodes = nodes;
            this.directives = directives;
        }
    }

    final DiskCluster cluster;
    private final Lab lab;
    private final Consumer<String> journal;
    private int revision;

    BlackBox(Setup setup, Consumer<String> journal) {
        this.journal = journal;
        cluster = new DiskCluster(setup.nodes, DIRECTIVES + setup.directives, haresources());
        lab = cluster.lab;
    }

    /** The second line has no address, whose conflict detection would protect the disk. */
    private String haresources() {
        return """
        alice 198.51.100.%d/24/eth0 Writer::disk Svc::db
        alice Svc::front%d Writer::disk Svc::web
        """
                .formatted(100 + revision % 2, revision % 2);
    }

    /** Returns when the cluster has recovered from the fault. */
    void play(DiskFault fault) {
        List<LabHost> hosts = lab.hosts();
        LabHost writer = cluster.writer();
        LabHost target = hosts.get((hosts.indexOf(writer) + fault.target()) % hosts.size());
        LabHost peer = cluster.others(target).get(fault.peer());
        journal.accept(
                "%tT %s of %s, scripts %s, peer %s, writer %s, up to %d ms"
                        .formatted(
                                System.currentTimeMillis(),
                                fault.kind(),
                                target.name(),
                                fault.mode(),
                                peer.name(),
                                writer.name(),
                                fault.length().toMillis()));

        hosts.forEach(host -> DiskCluster.setMode(host, fault.mode()));
        Runnable repair = inject(fault.kind(), target, peer);
        hold(fault.length(), () -> cluster.writer() != writer);
        hold(AFTER_TAKEOVER, () -> false);

        hosts.forEach(host -> DiskCluster.setMode(host, Mode.NORMAL));
        repair.run();
        // As an operator does after a repair; a node that is down has nothing to clear.
        for (LabHost host : hosts) {
            if (host.daemonRuns()) {
                host.command("ha", "clear", "Svc::db");
                host.command("ha", "clear", "Svc::web");
            }
        }
        cluster.start();
    }

    /** Returns the repair. Hosts and daemons that are down are restarted in any case. */
    private Runnable inject(DiskFault.Kind kind, LabHost target, LabHost peer) {
        List<LabHost> others = cluster.others(target);
        return switch (kind) {
            case POWER_CUT -> {
                cluster.power.exclusively(target::powerCut);
                yield () -> {};
            }
            case DAEMON_KILL -> {
                signal("kill", target);
                yield () -> {};
            }
            case DAEMON_HANG -> {
                signal("pause", target);
                yield () -> signal("resume", target);
            }
            case FULL_CUT -> cut(target, others, "both");
            case INBOUND_CUT -> cut(target, others, "in");
            case OUTBOUND_CUT -> cut(target, others, "out");
            case PARTIAL_CUT ->
                    cut(
                            target,
                            others.stream().filter(h -> h != peer || others.size() == 1).toList(),
                            "out");
            case SERVICE_DEATH -> {
                target.order("web", "start", "exit", "1");
                note(target.run("rm", "-f", "/run/svc-web"));
                yield () -> target.cancelOrder("web", "start", "exit");
            }
            case RELOAD -> {
                renameGroups(others);
                yield () -> note(DiskCluster.reload(target, haresources()));
            }
            case RELOAD_AND_KILL -> {
                renameGroups(others);
                signal("kill", target);
                yield () -> target.write("ha.d/haresources", "rw-r--r--", haresources());
            }
            case MOVE -> {
                note(target.command("ha", "move", "Svc::web", peer.name()));
                yield () -> {};
            }
        };
    }

    /** The cluster may have fenced the host already. */
    private void signal(String command, LabHost host) {
        Shell.Output output = lab.script(command, host.name());
        if (output.exit() != 0 && host.daemonRuns()) {
            output.mustSucceed();
        }
        note(output);
    }

    private static Runnable cut(LabHost target, List<LabHost> from, String direction) {
        from.forEach(other -> target.part(other, direction));
        return () -> from.forEach(target::join);
    }

    private void renameGroups(List<LabHost> hosts) {
        revision++;
        hosts.forEach(host -> note(DiskCluster.reload(host, haresources())));
    }

    /** A node may refuse a command, or be down. */
    private void note(Shell.Output output) {
        if (output.exit() != 0) {
            journal.accept("    exit " + output.exit() + ": " + output.line());
        }
    }

    private void hold(Duration length, BooleanSupplier endsEarly) {
        long end = System.nanoTime() + length.toNanos();
        cluster.await(
                "the fault ends", () -> System.nanoTime() - end >= 0 || endsEarly.getAsBoolean());
    }

    @Override
    public void close() {
        cluster.close();
    }
}
