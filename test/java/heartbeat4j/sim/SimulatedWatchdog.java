package heartbeat4j.sim;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The watchdog device of one machine, as Linux implements it: opening it, writing to it and closing
 * it without the magic character all restart the timer. The timer stops while the machine is
 * suspended or frozen. A reset is a power cut. The settings of the machine that decide how the
 * device is used are kept here too.
 */
final class SimulatedWatchdog {
  private final World world;
  private final Machine machine;
  private boolean configured;
  private Timing timing;
  private boolean broken;
  private boolean pipe;
  private long repairedAt = Long.MIN_VALUE;
  private int fixedSeconds;
  private int seconds;
  private boolean open;
  private boolean running;
  private boolean keptArmed;
  private long expiresAt;
  private long suspendedAt;
  private OptionalLong stoppedAt = OptionalLong.empty();
  private TakeoverWaits storedWait = TakeoverWaits.NONE;

  SimulatedWatchdog(World world, Machine machine) {
    this.world = world;
    this.machine = machine;
    this.timing = world.timing();
  }

  /** "watchdog MACHINE on|off|broken|repaired|pipe|forget|timeout SECONDS|deadtime SECONDS". */
  void command(String... words) {
    switch (words[2]) {
      case "on", "off" -> configure(words[2].equals("on"));
      case "broken", "repaired" -> setBroken(words[2].equals("broken"));
      case "pipe" -> pipe = true;
      case "forget" -> storeWait(TakeoverWaits.NONE);
      case "timeout" -> fixTimeout(Integer.parseInt(words[3]));
      case "deadtime" -> setDeadtime(Duration.ofSeconds(Integer.parseInt(words[3])));
      default -> throw new IllegalArgumentException("no such watchdog command: " + words[2]);
    }
  }

  /** Adds or removes the directive; a running daemon reloads. */
  void configure(boolean selfFence) {
    configured = selfFence;
    reload();
  }

  private void setDeadtime(Duration deadtime) {
    Duration initdead = Durations.longer(deadtime, world.timing().initdead());
    timing =
        new Timing(
            timing.keepalive(), timing.warntime(), deadtime, initdead, timing.retransmitDelay());
    reload();
  }

  private void reload() {
    machine.input(engine -> engine.reload(machine.moment(), world.engineConfig(machine.index())));
  }

  boolean isConfigured() {
    return configured;
  }

  Timing timing() {
    return timing;
  }

  /** A broken or missing device fails every call and resets nothing. */
  void setBroken(boolean isBroken) {
    repairedAt = broken && !isBroken ? world.now() : repairedAt;
    broken = isBroken;
    if (broken) {
      stop();
    }
  }

  /** Every call fails from now on; the timer either expires or stops. */
  void failWhileArmed(boolean stillResets) {
    broken = true;

    if (!stillResets) {
      stop();
      stoppedAt = OptionalLong.of(world.now());
    }
  }

  /** When {@link #failWhileArmed} stopped the timer; empty after a power cut or a new feed. */
  OptionalLong stoppedAt() {
    return stoppedAt;
  }

  /** The device ignores requests for another timeout; zero lets it follow them. */
  void fixTimeout(int timeoutSeconds) {
    fixedSeconds = timeoutSeconds;
  }

  /** Whether the device was broken at that time or later. */
  boolean wasBrokenSince(long time) {
    return broken || repairedAt >= time;
  }

  boolean isRunning() {
    return running;
  }

  Optional<Event.WatchdogReport> feed(Action.FeedWatchdog feed) {
    Verifier.require(
        !machine.moment().hasReached(feed.deadline()),
        "%s feeds its watchdog after the deadline",
        machine.name());
    if (broken) {
      return Optional.of(new Event.WatchdogFailed("the device is broken"));
    }
    open = true;
    seconds = fixedSeconds > 0 ? fixedSeconds : feed.timeoutSeconds();
    restartTimer();
    return Optional.of(new Event.WatchdogFed(feed.timeoutSeconds(), seconds, pipe));
  }

  void onPacketSent() {
    if (open && world.sabotage() == Sabotage.WATCHDOG_IS_FED_WITHOUT_VOTES) {
      restartTimer();
    }
  }

  void keepArmed() {
    keptArmed = true;
  }

  /** The daemon ends as planned, or no longer fences itself. */
  void disarm() {
    if (open && !keptArmed) {
      stop();
    }
  }

  /** The daemon is gone, in whatever way. */
  void close() {
    if (open) {
      restartTimer();
    }
    open = false;
    keptArmed = false;
  }

  void stop() {
    open = false;
    running = false;
    stoppedAt = OptionalLong.empty();
  }

  /** Called before the machine counts as suspended. */
  void suspend() {
    if (!machine.isSuspended()) {
      suspendedAt = machine.runningTime();
    }
  }

  void wakeUp() {
    if (running) {
      expireIn(Math.clamp(expiresAt - suspendedAt, 0, seconds * Time.SECOND));
    }
  }

  private void restartTimer() {
    running = true;
    stoppedAt = OptionalLong.empty();
    expireIn(seconds * Time.SECOND);
  }

  private void expireIn(long nanos) {
    expiresAt = machine.runningTime() + nanos;
    machine.schedule(nanos, this::expire);
  }

  private void expire() {
    if (running && !pipe && machine.runningTime() >= expiresAt && !machine.isSuspended()) {
      world.trace(machine.name(), "RESET by its watchdog");
      machine.powerCut();
      world.onDaemonExited(machine);
    }
  }

  /** The files takeover_wait and peer_waits, which survive a power cut. */
  TakeoverWaits storedWait() {
    return storedWait;
  }

  void storeWait(TakeoverWaits wait) {
    storedWait = wait;
  }
}
