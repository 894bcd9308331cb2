package heartbeat4j.daemon.runtime;

import heartbeat4j.config.model.AgentTimeouts;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Directive;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.engine.EventLoop;
import heartbeat4j.linux.BootClock;
import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.Libc;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.AddressScripts;
import heartbeat4j.linux.address.ScriptLocator;
import heartbeat4j.linux.log.Journal;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.process.ScriptEnvironment;
import heartbeat4j.linux.process.ScriptRunner;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Collectors;

/**
 * The configuration, clock, log and event loop that all components of the daemon share. It depends
 * on none of those components.
 */
public final class DaemonContext {
  /** Searched for resource scripts after resource.d, as in Heartbeat. */
  public static final Path INIT_D = Path.of("/etc/init.d");

  /** The installation directory, if the daemon runs from one. */
  public static final Optional<Path> HOME =
      Optional.ofNullable(System.getProperty("heartbeat.home")).map(Path::of);

  /** The default realtime priority, which leaves one level below for less urgent threads. */
  private static final int PRIORITY = 2;

  /**
   * The directory in which scripts find ResourceManager, mach_down and other helpers. The bundled
   * helpers leave groups to the daemon; Heartbeat's would start and stop them independently.
   */
  private static final Optional<String> TOOLS =
      HOME.map(home -> home.resolve("share", "heartbeat").toString());

  private final DaemonOptions options;
  private final OptionalInt priority;
  private final Journal journal;
  private final EventLoop<Engine> loop = new EventLoop<>(BootClock::now);
  private final ScriptLocator scripts;
  private volatile Configuration configuration;
  private volatile Set<InetAddress> virtualIps;
  private AgentTimeouts agentTimeouts = AgentTimeouts.NONE;

  public DaemonContext(DaemonOptions options, Configuration configuration, Journal journal) {
    this.options = options;
    this.journal = journal;
    this.priority = realtimePriority(options, configuration);
    Path resourceDirectory = options.paths().configuration().resolve("resource.d");
    this.scripts =
        new ScriptLocator(List.of(resourceDirectory, INIT_D), AddressScripts.installed());
    setConfiguration(configuration);
  }

  /** On the loop's thread. */
  public void setConfiguration(Configuration changed) {
    configuration = changed;
    virtualIps = virtualIpsOf(changed);
  }

  private static OptionalInt realtimePriority(DaemonOptions options, Configuration configuration) {
    return options.realtime() && configuration.daemon().realtime()
        ? OptionalInt.of(configuration.daemon().realtimePriority().orElse(PRIORITY))
        : OptionalInt.empty();
  }

  /**
   * The realtime priority of the threads that heartbeats or virtual IPs depend on. It is not
   * inherited, so each thread requests it. Only a restart changes it.
   */
  public OptionalInt realtimePriority() {
    return priority;
  }

  /** Gives the calling thread realtime priority; the event loop has already logged a refusal. */
  public void makeCurrentThreadRealtime() {
    priority.ifPresent(Libc::setRealtimePriority);
  }

  /** Raises the priority of the other threads, which the realtime threads may have to wait for. */
  public void prioritizeOtherThreads() {
    priority.ifPresent(Libc::prioritizeOtherThreads);
  }

  /**
   * Creates threads on which a takeover waits. With the default priority they would get a hundredth
   * of the CPU time of the JIT compiler, and queue behind the host's busy programs.
   */
  public ThreadFactory prioritizedThreads(String name) {
    return work ->
        Threads.unstarted(
            name,
            () -> {
              prioritizeCurrentThread();
              work.run();
            });
  }

  /** Gives the calling thread the highest priority below realtime, unless ha.cf turns that off. */
  public void prioritizeCurrentThread() {
    priority.ifPresent(_ -> Libc.prioritizeCurrentThread());
  }

  public void logOrphanedScript(ScriptRunner.ReapedOrphan orphan) {
    String found =
        "script %s (pid %d) was left running by a killed heartbeat daemon"
            .formatted(orphan.script(), orphan.pid());
    if (orphan.gone()) {
      log(Notice.Level.WARN, found + "; it has been terminated");
    } else {
      log(Notice.Level.CRIT, found + " and cannot be killed (state D in ps: blocked on I/O)");
    }
  }

  /** The virtual IPs of haresources. */
  private static Set<InetAddress> virtualIpsOf(Configuration configuration) {
    return configuration.groups().stream()
        .flatMap(group -> group.resources().stream())
        .flatMap(resource -> AddressResource.of(resource).stream())
        .map(AddressResource::address)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Whether the address is a virtual IP; thread-safe. */
  public boolean isVirtualIp(InetAddress address) {
    return virtualIps.contains(address);
  }

  public Moment now() {
    return BootClock.now();
  }

  public DaemonOptions options() {
    return options;
  }

  /** For the debug level; lines are written through {@link Log}. */
  public Journal journal() {
    return journal;
  }

  public void log(Notice.Level level, String line) {
    Log.write(new Notice(level, line, ""));
  }

  public EventLoop<Engine> eventLoop() {
    return loop;
  }

  /** Runs the work on the event loop's thread, after the current event. */
  public void runOnEventLoop(Runnable work) {
    loop.postWithoutBlocking(_ -> work.run());
  }

  public ScriptLocator scriptLocator() {
    return scripts;
  }

  /** Those of the agents that have been called so far. On the loop's thread. */
  public AgentTimeouts agentTimeouts() {
    return agentTimeouts;
  }

  public void setAgentTimeouts(AgentTimeouts changed) {
    agentTimeouts = changed;
  }

  public Configuration configuration() {
    return configuration;
  }

  public Optional<String> directiveValue(String name) {
    return Directive.named(name).flatMap(configuration::parameter);
  }

  public ScriptEnvironment scriptEnvironment() {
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
        logging.logfile().map(ByteText::toPath),
        logging.debugfile().map(ByteText::toPath),
        logging.facility(),
        logging.useLogd().orElse(false),
        journal.debugLevel());
  }
}
