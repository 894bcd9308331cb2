package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.sabotage.Sabotage;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The watchdog device of one machine, as Linux implements it: opening it, writing to it and closing
 * it without the magic character all restart the timer. The timer stops while the machine is
 * suspended or frozen. Like a BMC, it can delay or refuse a feed and lose its timer. A reset is a
 * power cut. The settings of the machine that decide how the device is used are kept here too.
 */
public final class SimulatedWatchdog {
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
  private int refusals;
  private long nextFeedDelay;

  /** The end of the feed in which the device blocks. */
  private Optional<Runnable> blockedFeed = Optional.empty();

  private TakeoverWaits storedWait = TakeoverWaits.NONE;

  SimulatedWatchdog(World world, Machine machine) {
    this.world = world;
    this.machine = machine;
    this.timing = world.timing();
  }

  /** "watchdog MACHINE COMMAND [NUMBER]", as described in test/scenarios/README.md. */
  public void command(String... words) {
    switch (words[2]) {
      case "on", "off" -> configure(words[2].equals("on"));
      case "broken", "repaired" -> setBroken(words[2].equals("broken"));
      case "late" -> delayNextFeed(Integer.parseInt(words[3]) * Time.SECOND);
      case "refuse" -> refuseFeeds(Integer.parseInt(words[3]));
      case "lost" -> loseTimer();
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
  public void setBroken(boolean isBroken) {
    repairedAt = broken && !isBroken ? world.now() : repairedAt;
    broken = isBroken;
    if (broken) {
      stop();
    }
  }

  /** Every call fails from now on; the timer either expires or stops. */
  public void failWhileArmed(boolean stillResets) {
    broken = true;

    if (!stillResets) {
      stop();
      stoppedAt = OptionalLong.of(world.now());
    }
  }

  /** The timer stops until the next feed, as when a BMC restarts. */
  public void loseTimer() {
    running = false;
    if (stoppedAt.isEmpty()) {
      stoppedAt = OptionalLong.of(world.now());
    }
  }

  /** The next feed blocks for that long, and takes effect only then. */
  public void delayNextFeed(long nanos) {
    nextFeedDelay = nanos;
  }

  public void refuseFeeds(int count) {
    refusals = count;
  }

  /** Ends every fault of the device. */
  public void repair() {
    setBroken(false);
    refusals = 0;
    nextFeedDelay = 0;
    blockedFeed.ifPresent(this::endBlockedFeed);
  }

  /** When the timer was lost; empty after a power cut or a prompt feed. */
  public OptionalLong stoppedAt() {
    return stoppedAt;
  }

  /** The device ignores requests for another timeout; zero lets it follow them. */
  void fixTimeout(int timeoutSeconds) {
    fixedSeconds = timeoutSeconds;
  }

  /** Whether the device was broken at that time or later. */
  public boolean wasBrokenSince(long time) {
    return broken || blockedFeed.isPresent() || repairedAt >= time;
  }

  public boolean isRunning() {
    return running;
  }

  void feed(Action.FeedWatchdog feed, Consumer<Event.WatchdogReport> whenDone) {
    Verifier.require(
        !machine.moment().hasReached(feed.deadline()),
        "%s feeds its watchdog after the deadline",
        machine.name());
    if (blockedFeed.isPresent()) {
      Verifier.require(!open, "%s queues a feed behind a blocked one", machine.name());
      whenDone.accept(new Event.WatchdogFailed("the former daemon still has the device open"));
    } else if (nextFeedDelay > 0 && !broken) {
      open = true;
      Runnable end = () -> whenDone.accept(performLateFeed(feed));
      blockedFeed = Optional.of(end);
      machine.schedule(nextFeedDelay, () -> endBlockedFeed(end));
      nextFeedDelay = 0;
    } else {
      whenDone.accept(performFeed(feed));
    }
  }

  private void endBlockedFeed(Runnable end) {
    if (blockedFeed.equals(Optional.of(end))) {
      blockedFeed = Optional.empty();
      repairedAt = world.now();
      end.run();
    }
  }

  /** The watchdog's thread closes the device after a missed deadline, even if the loop hangs. */
  private Event.WatchdogReport performLateFeed(Action.FeedWatchdog feed) {
    boolean staysOpen = open && !machine.moment().hasReached(feed.deadline());
    OptionalLong lostAt = stoppedAt;
    Event.WatchdogReport report = performFeed(feed);
    open = staysOpen;
    stoppedAt = lostAt;
    return report;
  }

  private Event.WatchdogReport performFeed(Action.FeedWatchdog feed) {
    if (broken) {
      return new Event.WatchdogFailed("the device is broken");
    }
    if (refusals > 0) {
      refusals--;
      repairedAt = world.now();
      return new Event.WatchdogFailed("the device has refused the feed");
    }
    open = true;
    seconds = fixedSeconds > 0 ? fixedSeconds : feed.timeoutSeconds();
    restartTimer();
    return new Event.WatchdogFed(feed.timeoutSeconds(), seconds, pipe);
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
    // A blocked feed delays the close until it has ended.
    if (open && blockedFeed.isEmpty()) {
      restartTimer();
    }
    open = false;
    keptArmed = false;
  }

  void stop() {
    blockedFeed.ifPresent(this::endBlockedFeed);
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
      world.hostHistory().onSelfFenced(machine.name());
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
