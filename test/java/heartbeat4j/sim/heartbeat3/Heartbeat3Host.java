package heartbeat4j.sim.heartbeat3;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.RequestId;
import java.time.Duration;
import java.util.function.Consumer;

/** The operating system services that the simulated Heartbeat 3 uses. */
public interface Heartbeat3Host {
  Moment now();

  long wallSeconds();

  void transmit(byte[] packet);

  void run(Action.RunScript job, Consumer<ScriptResult> whenDone);

  void schedule(Duration delay, Runnable task);

  void log(Notice notice);

  /** Logs an error. */
  void error(Heartbeat3Error error, String line);

  /** Reports that the peer has just been declared dead. */
  void onPeerDied();

  void replyToOperator(RequestId request, boolean accepted, String text);

  void exit(String reason);

  void exitAndStartIn(Duration pause);

  void reboot(String reason);

  default void log(Notice.Level level, String line) {
    log(new Notice(level, line, ""));
  }
}
