package heartbeat4j.runtime;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Notice;
import heartbeat4j.engine.Engine;
import heartbeat4j.engine.EventLoop;
import heartbeat4j.host.BootClock;
import heartbeat4j.host.Libc;
import heartbeat4j.host.address.AddressResource;
import heartbeat4j.host.address.AddressScripts;
import heartbeat4j.host.address.ScriptLocator;
import heartbeat4j.host.process.ScriptEnvironment;
import heartbeat4j.host.process.ScriptRunner;
import heartbeat4j.log.Journal;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The configuration, clock, log and event loop that all components of the daemon share. It knows no
 * part.
 */
public final class DaemonContext {
    /** Below the configuration folder, as in Heartbeat. */
    public static final Path INIT_D = Path.of("/etc/init.d");

    /** Where this program is installed, if it is. */
    public static final Optional<Path> HOME =
            Optional.ofNullable(System.getProperty("heartbeat.home")).map(Path::of);

    /** Of realtime, without a line of ha.cf: it leaves one below for what is less urgent. */
    private static final int PRIORITY = 2;

    /**
     * Where scripts look for ResourceManager, mach_down and other helpers. Ours leave the groups to
     * the daemon; Heartbeat's would start and stop them beside it.
     */
    private static final Optional<String> TOOLS =
            HOME.map(home -> home.resolve("share", "heartbeat").toString());

    private final DaemonOptions options;
    private final OptionalInt priority;
    private final Journal journal;
    private final EventLoop<Engine> loop = new EventLoop<>(BootClock::now);
    private final ScriptLocator scripts;
    private volatile Configuration configuration;
    private volatile Set<InetAddress> floating;

    public DaemonContext(DaemonOptions options, Configuration configuration, Journal journal) {
        this.options = options;
        this.journal = journal;
        this.priority = priority(options, configuration);
        Path own = options.paths().configuration().resolve("resource.d");
        this.scripts = new ScriptLocator(List.of(own, INIT_D), AddressScripts.installed());
        change(configuration);
    }

    /** On the loop's thread. */
    public void change(Configuration changed) {
        configuration = changed;
        floating = floating(changed);
    }

    private static OptionalInt priority(DaemonOptions options, Configuration configuration) {
        return options.realtime() && configuration.daemon().realtime()
                ? OptionalInt.of(configuration.daemon().realtimePriority().orElse(PRIORITY))
                : OptionalInt.empty();
    }

    /**
     * The realtime priority of all threads on which a heartbeat or an address depends. None
     * inherits it: each asks for it itself. Changed by a restart only.
     */
    public OptionalInt priority() {
        return priority;
    }

    /** For the calling thread. Where it is refused, the event loop has said so. */
    public void beUrgent() {
        priority.ifPresent(Libc::realtime);
    }

    /** For all threads that nothing depends on but that those above may have to wait for them. */
    public void othersBeUrgent() {
        priority.ifPresent(Libc::hurryOthers);
    }

    public void ended(ScriptRunner.Ended left) {
        String found =
                "script %s (pid %d) was left running by a heartbeat that was killed"
                        .formatted(left.script(), left.pid());
        if (left.gone()) {
            say(Notice.Level.WARN, found + "; it has been ended");
        } else {
            say(
                    Notice.Level.CRIT,
                    found + " and does not die (see its state in ps: D = disk wait)");
        }
    }

    /** The addresses that haresources moves between the nodes. */
    private static Set<InetAddress> floating(Configuration configuration) {
        return configuration.groups().stream()
                .flatMap(group -> group.resources().stream())
                .flatMap(resource -> AddressResource.of(resource).stream())
                .map(AddressResource::address)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** On any thread. */
    public boolean floats(InetAddress address) {
        return floating.contains(address);
    }

    public Moment now() {
        return BootClock.now();
    }

    public DaemonOptions options() {
        return options;
    }

    public Journal journal() {
        return journal;
    }

    public void say(Notice.Level level, String line) {
        journal.write(new Notice(level, line, ""));
    }

    public EventLoop<Engine> loop() {
        return loop;
    }

    /** On the loop's thread, when it has done what it does now. */
    public void later(Runnable work) {
        loop.later(_ -> work.run());
    }

    public ScriptLocator scripts() {
        return scripts;
    }

    public Configuration configuration() {
        return configuration;
    }

    public Optional<String> parameter(String name) {
        String known = name.equals("crm") ? "pacemaker" : name;
        return Optional.ofNullable(configuration.parameters().get(known));
    }

    public ScriptEnvironment environment() {
        Configuration.Logging logging = configuration.logging();
        Map<String, String> values = new TreeMap<>(configuration.parameters());
        if (TOOLS.isPresent()) {
            values.put("NOARCHBIN", TOOLS.get());
        }
        values.putAll(configuration.env());
        return new ScriptEnvironment(
                values,
                configuration.self().text(),
                options.paths().configuration(),
                Path.of("/usr/libexec/heartbeat"),
                options.paths().state(),
                logging.logfile().map(Path::of),
                logging.debugfile().map(Path::of),
                logging.facility(),
                logging.useLogd().orElse(false),
                journal.debugLevel());
    }
}
