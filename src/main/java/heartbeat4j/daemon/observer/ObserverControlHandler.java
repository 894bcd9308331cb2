package heartbeat4j.daemon.observer;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.control.BuildInfo;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlHandler;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.daemon.engine.EventLoop;
import heartbeat4j.linux.BootClock;
import heartbeat4j.linux.log.Counters;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.assessment.StatusDocuments;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Handles an observer's control requests, which can only query or stop it. */
final class ObserverControlHandler implements ControlHandler {
  private final EventLoop<ObserverEngine> loop;
  private final Configuration configuration;
  private final Counters counters;
  private final String host;
  private final Executor statusWriter = Threads.serial("status").prestarted();
  private final BuildInfo build = BuildInfo.read();

  ObserverControlHandler(
      EventLoop<ObserverEngine> loop, Configuration configuration, Counters counters, String host) {
    this.loop = loop;
    this.configuration = configuration;
    this.counters = counters;
    this.host = host;
  }

  @Override
  public void handle(ControlRequest request, Consumer<ControlAnswer> reply) {
    switch (request) {
      case ControlRequest.Status _ -> loop.post(engine -> replyWithStatus(engine, reply));
      case ControlRequest.Version _ -> reply.accept(ControlAnswer.Ok.of(Version.text()));
      case ControlRequest.Build _ -> reply.accept(ControlAnswer.Ok.of(build.describe()));
      case ControlRequest.Ping _ -> loop.post(_ -> reply.accept(ControlAnswer.Ok.of("pong")));
      case ControlRequest.ConfirmFence _,
          ControlRequest.AcceptMembers _,
          ControlRequest.Fence _,
          ControlRequest.Standby _,
          ControlRequest.Takeover _,
          ControlRequest.Move _,
          ControlRequest.Clear _,
          ControlRequest.Administer _,
          ControlRequest.Balancer _,
          ControlRequest.Snapshot _,
          ControlRequest.ScriptErrors _,
          ControlRequest.Weigh _,
          ControlRequest.CopyDatabase _,
          ControlRequest.CopyResult _,
          ControlRequest.AcceptLoss _,
          ControlRequest.Restart _,
          ControlRequest.RestartCheck _,
          ControlRequest.RemovalCheck _,
          ControlRequest.Reload _,
          ControlRequest.History _ ->
          reply.accept(new ControlAnswer.Refused("an observer accepts no cluster commands"));
    }
  }

  private void replyWithStatus(ObserverEngine engine, Consumer<ControlAnswer> reply) {
    Moment now = BootClock.now();
    var daemon =
        StatusDocuments.DaemonState.passive(
            Version.text(),
            ProcessHandle.current().pid(),
            new TreeMap<>(configuration.parameters()),
            counters.nonZeroCounts());
    StatusDocument status =
        StatusDocuments.of(host, engine.observation(now), now, daemon)
            .withLabels(configuration.labels());
    statusWriter.execute(() -> reply.accept(ControlAnswer.Ok.of(StatusJson.write(status))));
  }
}
