package heartbeat4j.daemon.observer;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.Daemon;
import heartbeat4j.daemon.DaemonProcess;
import heartbeat4j.daemon.LogSetup;
import heartbeat4j.daemon.StartRefusal;
import heartbeat4j.daemon.config.ConfigMapper;
import heartbeat4j.daemon.config.ConfigProblemLog;
import heartbeat4j.daemon.config.LocalHostFacts;
import heartbeat4j.daemon.control.ControlServer;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.engine.DropReason;
import heartbeat4j.daemon.engine.EngineConfig;
import heartbeat4j.daemon.engine.EventLoop;
import heartbeat4j.daemon.link.LinkDevices;
import heartbeat4j.daemon.runtime.DaemonOptions;
import heartbeat4j.linux.BootClock;
import heartbeat4j.linux.PeerCredentials;
import heartbeat4j.linux.Signals;
import heartbeat4j.linux.link.Datagram;
import heartbeat4j.linux.link.TapListener;
import heartbeat4j.linux.link.TapSet;
import heartbeat4j.linux.link.TapSocket;
import heartbeat4j.linux.log.Counters;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.packet.PacketSocket;
import heartbeat4j.linux.state.PidFile;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.policy.Failback;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The process of {@code heartbeat --observe}: it sends nothing, runs no script, and has its own pid
 * file, socket and log, so that it can run alongside a node's daemon.
 */
public final class ObserverDaemon implements TapListener {
  private final DaemonOptions options;
  private final DaemonProcess process;
  private final EventLoop<ObserverEngine> loop = new EventLoop<>(BootClock::now);
  private final Counters counters = new Counters();

  private ObserverDaemon(DaemonOptions options, DaemonProcess process) {
    this.options = options;
    this.process = process;
  }

  /** Runs until it is stopped; returns the exit code of the process. */
  public static int run(DaemonOptions options) {
    return DaemonProcess.run(options, process -> new ObserverDaemon(options, process).observe());
  }

  /** The process id of the observer that runs on this machine. */
  public static OptionalLong runningPid(RuntimePaths paths, String mainClass) {
    return PidFile.runningPid(paths.observerPidFile(), mainClass);
  }

  private int observe() throws StartRefusal, InterruptedException {
    ObserverConfiguration files = ObserverConfiguration.read(options.paths().configuration());
    Configuration configuration = requireValidConfiguration(files);
    process.claimPidFile(
        options.paths().observerPidFile(),
        "an observer is already running",
        "heartbeat --observe -k");
    process.replaceJournal(LogSetup.openObserverJournal(options, configuration));
    log(
        INFO,
        "heartbeat %s is observing the cluster of %s passively"
            .formatted(Version.text(), configuration.nodes()));
    warnIfObservationIsLimited(configuration, files.nonMember());
    TapSet taps =
        new TapSet(
            ConfigMapper.udpMedia(configuration),
            new LinkDevices(_ -> false),
            ObserverDaemon::openTap,
            this,
            () -> BootClock.now().nanos());
    process.closeOnExit(taps);
    startTaps(taps);
    Path directory = options.paths().configuration();
    String host = new LocalHostFacts(directory, Optional.empty()).nodeName();
    process.requireOpenAndRegister(
        ControlServer.open(
            options.paths().observerSocket(),
            new ObserverControlHandler(loop, configuration, counters, host),
            client -> PeerCredentials.of(client).uid()));
    installSignalHandlers();
    process.reportReady();
    EngineConfig engineConfig = ConfigMapper.engineConfig(configuration, NodeUuid.UNKNOWN, true);
    loop.run(
        new ObserverEngine(BootClock.now(), engineConfig, Log::write, this::onPacketDropped),
        () -> {},
        () -> {});
    log(INFO, "Observer stopped.");
    return 0;
  }

  private Configuration requireValidConfiguration(ObserverConfiguration files) throws StartRefusal {
    ConfigProblemLog.log(files.checked().problems(), true);
    return switch (files.checked()) {
      case ConfigResult.Rejected(List<Problem> _) ->
          throw new StartRefusal(
              Daemon.EXIT_CONFIGURATION, ERROR, "Configuration error, observer not started.");
      case ConfigResult.Accepted(Configuration configuration, _, _, _) -> {
        if (configuration.nodes().size() != 2) {
          throw new StartRefusal(
              Daemon.EXIT_CONFIGURATION,
              ERROR,
              "only two-node clusters can be observed; ha.cf lists " + configuration.nodes());
        }
        yield configuration;
      }
    };
  }

  /** Warns of configurations that limit what can be observed. */
  private void warnIfObservationIsLimited(Configuration configuration, boolean nonMember) {
    if (nonMember && ObserverConfiguration.hasOnlyUnicast(configuration)) {
      log(
          WARN,
          "This host is not a cluster node and receives no ucast heartbeats;"
              + " run the observer on a node.");
    }
    if (configuration.failback() == Failback.LEGACY) {
      log(
          WARN,
          "auto_failback is legacy: Heartbeat does not report its resources, so only"
              + " node starts and failures can be compared.");
    }
  }

  private void startTaps(TapSet taps) throws StartRefusal {
    for (IOException failure : taps.start()) {
      if (PacketSocket.lacksPermission(failure)) {
        throw new StartRefusal(Daemon.EXIT_FAILED, ERROR, failure.getMessage());
      }
    }
  }

  private static TapSocket openTap(int interfaceIndex, int port) throws IOException {
    PacketSocket socket = PacketSocket.open(interfaceIndex, port);
    return new TapSocket() {
      @Override
      public byte[] read() throws IOException {
        return socket.read();
      }

      @Override
      public void close() {
        socket.close();
      }
    };
  }

  private void installSignalHandlers() {
    for (Signals.Name name : List.of(Signals.Name.TERM, Signals.Name.INT)) {
      process.installSignalHandler(name, () -> loop.post(ObserverEngine::end));
    }
  }

  private void log(Notice.Level level, String line) {
    process.log(level, line);
  }

  // ---- calls from the taps, on their threads ----

  @Override
  public void onPacket(Datagram packet) {
    LinkName link = new LinkName(packet.link());
    boolean queued =
        loop.offerPacket(
            packet.sender(),
            packet.bytes().length,
            engine -> engine.onPacket(BootClock.now(), packet.bytes(), link));
    if (!queued) {
      String from = packet.sender().getHostAddress();
      onPacketDropped(DropReason.FLOODED, from + " exceeds its share of the receive queue");
    }
  }

  /** On any thread. */
  private void onPacketDropped(DropReason reason, String line) {
    counters.increment(reason.counter());
    String kind = "packets dropped: " + reason.counter().label();
    Log.write(new Notice(WARN, line, ""), kind);
  }

  @Override
  public void onOpened(String tap) {
    log(INFO, "listening to " + tap);
  }

  @Override
  public void onFailed(String tap, String reason) {
    log(ERROR, "cannot listen to " + tap + ": " + reason);
  }
}
