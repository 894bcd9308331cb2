package heartbeat4j.live;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A cluster of hosts in namespaces, made by test/lab/hosts.sh; closing removes it. */
final class Lab implements Lives.Life {
    static final Path FOLDER = Path.of("test/lab").toAbsolutePath();

    /** The client's seat is the hosts' router too. */
    static final String ROUTER = "198.51.100.254";

    /** Not below the build's folder: its path may be long, and labs are short-lived. */
    private static final Path ROOT =
            Path.of(System.getProperty("java.io.tmpdir"), "heartbeat-live-tests");

    private static final String SCRIPT = FOLDER.resolve("hosts.sh").toString();
    private static final String LAZY_JIT = "HEARTBEAT_LAZY_JIT";
    private static final Pattern NAME = Pattern.compile("it(\\d{1,9})-\\d+");
    private static final AtomicBoolean SWEPT = new AtomicBoolean();
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final Pair pair;
    private final Map<String, String> environment = new HashMap<>();
    private final List<LabHost> hosts = new ArrayList<>();
    private final Path folder;
    private final Thread cleaner = new Thread(this::remove, "lab cleaner");

    private Lab(Pair pair, int links, Map<String, String> options) {
        String name = "it" + ProcessHandle.current().pid() + "-" + COUNT.incrementAndGet();
        this.pair = pair;
        this.folder = ROOT.resolve(name);
        environment.put("LAB", name);
        environment.put("LAB_ROOT", ROOT.toString());
        environment.put("LAB_LINKS", Integer.toString(links));
        environment.put("LAB_INIT", "");
        environment.put("LAB_SYSTEM", "");
        environment.put("LAB_PACKAGES", "heartbeat resource-agents cluster-glue nginx-common");
        environment.put("LAB_ETC", pair.etc().toString());
        environment.put("LAB_PATH", pair.commands().toString());
        environment.put(LAZY_JIT, System.getenv().getOrDefault(LAZY_JIT, ""));
        environment.putAll(options);
    }

    /** Removes what a killed test run has left behind: labs are named after its process. */
    private static void sweep() {
        String[] names = ROOT.toFile().list();
        for (String name : names == null ? new String[0] : names) {
            Matcher left = NAME.matcher(name);
            if (left.matches() && ProcessHandle.of(Long.parseLong(left.group(1))).isEmpty()) {
                Shell.run(
                                Map.of("LAB", name, "LAB_ROOT", ROOT.toString()),
                                commandLine(List.of("down")))
                        .mustSucceed();
            }
        }
    }

    static Lab up(Pair pair, int links, String... names) {
        LabCondition.need(pair);
        return build(pair, links, names);
    }

    /** As {@link #up}, and a systemd of its own is process 1 of each host. */
    static Lab withSystemd(Pair pair, String... names) {
        return withSystemd(pair, Map.of("LAB_INIT", "systemd"), names);
    }

    private static Lab withSystemd(Pair pair, Map<String, String> options, String... names) {
        LabCondition.need(pair);
        LabCondition.need("systemctl", "systemd");
        return build(pair, 1, options, names);
    }

    /** As {@link #withSystemd}, and a host may change all files without harm to the machine's. */
    static Lab withOwnSystem(Pair pair, String... names) {
        return withSystemd(pair, Map.of("LAB_INIT", "systemd", "LAB_SYSTEM", "own"), names);
    }

    /** As {@link #withOwnSystem}, with the JVM options of production: no lazy JIT compilation. */
    static Lab withProductionJvm(Pair pair, String... names) {
        return withSystemd(
                pair, Map.of("LAB_INIT", "systemd", "LAB_SYSTEM", "own", LAZY_JIT, ""), names);
    }

    /** As {@link #up}, outside a test. */
    static Lab build(Pair pair, int links, String... names) {
        return build(pair, links, Map.of(), names);
    }

    private static Lab build(Pair pair, int links, Map<String, String> options, String... names) {
        if (SWEPT.compareAndSet(false, true)) {
            sweep();
        }
        Lab lab = new Lab(pair, links, options);
        // Ctrl-C must not leave hosts behind.
        Runtime.getRuntime().addShutdownHook(lab.cleaner);
        List<String> command = new ArrayList<>(List.of("up"));
        command.addAll(List.of(names));
        lab.script(command).mustSucceed();
        for (int i = 0; i < names.length; i++) {
            lab.hosts.add(new LabHost(lab, pair.of(i), names[i], "198.51.100." + (5 + i)));
        }
        return lab;
    }

    Pair pair() {
        return pair;
    }

    List<LabHost> hosts() {
        return List.copyOf(hosts);
    }

    LabHost host(String name) {
        return hosts.stream().filter(h -> h.name().equals(name)).findFirst().orElseThrow();
    }

    /** The client's seat: the switch itself. */
    LabHost client() {
        return new LabHost(this, pair.of(0), "switch", ROUTER);
    }

    /** Loses that share of the heartbeat packets from now on, each by chance; 0 ends it. */
    void lose(int percent) {
        script("lose", Integer.toString(percent)).mustSucceed();
    }

    /** How many packets {@link #lose} has cost. */
    long lost() {
        return Long.parseLong(script("lost").mustSucceed().line());
    }

    /** The whole environment of a command on a host. */
    Map<String, String> hostEnvironment() {
        Map<String, String> variables = new HashMap<>();
        variables.put("PATH", pair.commands() + ":/usr/sbin:/usr/bin:/sbin:/bin");
        variables.putAll(Map.of("HOME", "/root", "LANG", "C.UTF-8", "TERM", "dumb"));
        variables.computeIfAbsent("JAVA_HOME", System::getenv);
        if (!environment.getOrDefault(LAZY_JIT, "").isEmpty()) {
            variables.put(LAZY_JIT, "1");
        }
        return variables;
    }

    Path folder() {
        return folder;
    }

    Shell.Output script(String... arguments) {
        return script(List.of(arguments));
    }

    Shell.Output script(List<String> arguments) {
        return Shell.run(environment, commandLine(arguments));
    }

    /** Starts a command that goes on; the caller reads its output, {@link #close} ends it. */
    ProcessBuilder background(List<String> arguments) {
        ProcessBuilder builder = new ProcessBuilder(commandLine(arguments));
        builder.environment().putAll(environment);
        return builder.redirectErrorStream(true);
    }

    /** A script that does on the hosts what ssh does on machines. */
    String ssh() {
        StringBuilder text = new StringBuilder("#!/bin/sh\n");
        environment.forEach(
                (name, value) ->
                        text.append("export ")
                                .append(name)
                                .append("='")
                                .append(value)
                                .append("'\n"));
        return text.append("host=${1#*@}\nshift\nexec bash ")
                .append(SCRIPT)
                .append(" run \"$host\" \"$@\"\n")
                .toString();
    }

    private static List<String> commandLine(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of("bash", SCRIPT));
        command.addAll(arguments);
        return command;
    }

    /** What never comes after C has lost a word of its own scripts, {@link Lives} plays again. */
    void await(String fact, BooleanSupplier holds) {
        try {
            Await.until(fact, this::diagnostics, holds);
        } catch (Await.Never never) {
            throw cLostAMessage() ? new Lives.LostByC(fact, never.getMessage()) : never;
        }
    }

    boolean cLostAMessage() {
        return hosts.stream().anyMatch(host -> CLog.spoiledMessages(host) > 0);
    }

    /** Everything that helps to see why a state did not come. */
    String diagnostics() {
        StringBuilder text = new StringBuilder();
        for (LabHost host : hosts) {
            text.append("===== ").append(host.name()).append(": ").append(host.power());
            if (host.power().equals("on")) {
                text.append(", rscstatus ").append(host.holdings()).append('\n');
                text.append(host.run("ip", "-br", "addr").text());
            } else {
                text.append('\n');
            }
            for (String log : List.of("svc.log", "ha-log", "ha-debug", "console")) {
                text.append("----- ").append(host.name()).append(' ').append(log).append('\n');
                text.append(tail(host.log(log)));
            }
        }
        return text.toString();
    }

    private static String tail(String text) {
        List<String> lines = text.lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - 120), lines.size()))
                + "\n";
    }

    private void remove() {
        if (Files.exists(folder)) {
            script("down").mustSucceed();
        }
    }

    @Override
    public void close() {
        try {
            Safety.observed(Safety.Subject.SERVICE, SvcLog.of(this).overlaps());
        } finally {
            remove();
        }
        try {
            Runtime.getRuntime().removeShutdownHook(cleaner);
        } catch (IllegalStateException e) {
            // The machine is shutting down already, the hook runs: that is what it is for.
            return;
        }
    }
}
