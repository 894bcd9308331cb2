package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.policy.FenceDevice;
import heartbeat4j.protocol.model.policy.FenceRules;
import heartbeat4j.protocol.model.policy.StopFailure;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.FenceResult.Verdict;
import heartbeat4j.protocol.safety.fencing.Fence;
import heartbeat4j.sim.sabotage.Sabotage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Simulated fence devices: they can be slow, fail or hang, but never report a false success. */
public final class SimulatedFences {
  /** The devices' duration and failure rates, with the fencing settings of ha.cf. */
  public record Quality(
      long length, double fails, double hangs, Duration delay, StopFailure stopFailure) {
    public static Quality draw(Random random, long deadtime) {
      return new Quality(
          (long) (deadtime * (0.01 + random.nextDouble() * 2)),
          random.nextInt(3) == 0 ? random.nextDouble() * 0.9 : 0,
          random.nextInt(4) == 0 ? random.nextDouble() * 0.5 : 0,
          random.nextBoolean()
              ? Duration.ZERO
              : Duration.ofMillis(
                  (long) (deadtime * (0.5 + 2.5 * random.nextDouble())) / Time.MILLISECOND),
          StopFailure.values()[random.nextInt(3)]);
    }
  }

  /** The timeout of one attempt. */
  static final Duration LIMIT = Duration.ofSeconds(30);

  private final World world;
  private final Random random;
  private final TreeMap<String, Consumer<FenceResult>> underWay = new TreeMap<>();

  /** For each machine, how many of its attempts have failed since its daemon started. */
  private final Map<Integer, Integer> failures = new TreeMap<>();

  /** For each machine, when the pause after its last failed attempt ends. */
  private final Map<Integer, Long> retryAt = new TreeMap<>();

  private Quality quality;
  private int failNext;
  private int hangNext;
  private long unreachableUntil;
  private int pendingPowerOffs;

  SimulatedFences(World world, Quality quality, Random random) {
    this.world = world;
    this.quality = quality;
    this.random = random;
  }

  /** The fencing settings that the daemons get. */
  FenceRules rules() {
    boolean hasty =
        world.sabotage() == Sabotage.FENCE_WITHOUT_DELAY && quality.delay().isPositive();
    Duration delay = hasty ? Duration.ofMillis(1) : quality.delay();
    return new FenceRules(
        Optional.of(new FenceDevice("switch", LIMIT, delay)), quality.stopFailure());
  }

  /** The configured fence delay, ignoring any sabotage; 0 for none. */
  public long delay() {
    return quality.delay().toNanos();
  }

  /** The delay, and one successful attempt. */
  public long durationNanosMax() {
    return delay() + (long) (quality.length() * 1.2);
  }

  /** Whether one of these machines runs an attempt, or pauses after one that has failed. */
  public boolean isInProgress(List<Machine> machines) {
    return machines.stream()
        .map(Machine::index)
        .anyMatch(by ->
            world.now() < retryAt.getOrDefault(by, 0L)
                || underWay.keySet().stream().anyMatch(key -> requester(key) == by));
  }

  /** Whether the device has yet to act on a command, even if that attempt was cancelled since. */
  public boolean hasPendingPowerOff() {
    return pendingPowerOffs > 0;
  }

  public void heal() {
    quality = new Quality(quality.length(), 0, 0, quality.delay(), quality.stopFailure());
    failNext = 0;
    hangNext = 0;
    unreachableUntil = 0;
  }

  /** Makes every attempt fail that begins before that time. */
  public void makeUnreachable(long until) {
    unreachableUntil = Math.max(unreachableUntil, until);
  }

  /** Makes the next attempts hang or fail. */
  public void injectFailure(boolean hangs, int times) {
    hangNext = hangs ? times : hangNext;
    failNext = hangs ? failNext : times;
  }

  void fence(Machine by, Action.Fence attempt, Consumer<FenceResult> whenDone) {
    Machine victim = world.machine(attempt.node());
    String key = key(by, attempt.attempt());
    underWay.put(key, whenDone);
    world.trace(by.name(), "fencing of " + victim.name() + " begins");
    world.verifier().onOperation(new Operation.Fencing(by.name(), victim.name()));
    world.verifier().fence().onAttemptStarted(by, victim, attempt.reason());
    long length = (long) (quality.length() * (0.2 + random.nextDouble()));
    boolean hangs = hangNext-- > 0 || random.nextDouble() < quality.hangs();
    boolean fails = failNext-- > 0 || random.nextDouble() < quality.fails();
    if (confirmsEarly()) {
      scheduleResult(key, 1, Verdict.OK, "");
    }
    if (hangs || length > attempt.limit().toNanos()) {
      scheduleResult(key, attempt.limit().toNanos(), Verdict.BAD, "it hangs");
    } else if (fails || world.now() < unreachableUntil) {
      scheduleResult(key, length, Verdict.BAD, "it fails");
    } else if (sparesWitness(by, victim)) {
      scheduleResult(key, length, Verdict.OK, "");
    } else {
      world.scheduler().schedule(length / 2, () -> sendPowerOff(key, victim, length / 4));
      scheduleResult(key, length, Verdict.OK, "");
    }
  }

  private boolean sparesWitness(Machine by, Machine victim) {
    return world.sabotage() == Sabotage.WITNESS_IS_NOT_FENCED
        && by.loadedFile().filter(it -> it.witnesses().contains(victim.name())).isPresent();
  }

  private static String key(Machine by, FenceId attempt) {
    return by.index() + " " + attempt;
  }

  private void scheduleResult(String key, long delay, Verdict verdict, String reason) {
    world
        .scheduler()
        .schedule(
            delay,
            () -> {
              if (verdict != Verdict.OK && underWay.containsKey(key)) {
                recordFailure(requester(key));
              }
              end(key, new FenceResult(verdict, reason));
            });
  }

  private void recordFailure(int by) {
    int earlier = failures.merge(by, 1, Integer::sum) - 1;
    retryAt.put(by, world.now() + Fence.retryDelayAfter(earlier).toNanos());
  }

  private void end(String key, FenceResult result) {
    Consumer<FenceResult> whenDone = underWay.get(key);
    if (whenDone != null && !confirmsEarly()) {
      underWay.remove(key);
    }
    if (whenDone != null) {
      world.verifier().fence().onAttemptEnded(world.machines().get(requester(key)));
      if (world.sabotage() == Sabotage.FENCING_IS_CONFIRMED_LATE) {
        world.scheduler().schedule(100 * Time.SECOND, () -> whenDone.accept(result));
      } else {
        whenDone.accept(result);
      }
    }
  }

  private boolean confirmsEarly() {
    return world.sabotage() == Sabotage.FENCING_IS_CONFIRMED_EARLY
        || world.sabotage() == Sabotage.START_BEFORE_FENCED;
  }

  /** Once it has the command, the device acts, whatever happens to the requesting node. */
  private void sendPowerOff(String key, Machine victim, long delay) {
    if (underWay.containsKey(key)) {
      pendingPowerOffs++;
      world.scheduler().schedule(delay, () -> switchOff(victim));
    }
  }

  private void switchOff(Machine victim) {
    pendingPowerOffs--;
    world.trace(victim.name(), "IS FENCED");
    world.hostHistory().onFenced(victim.name());
    victim.powerCut();
    world.verifier().reception().onFenced(victim);
    world.onFenced(victim);
  }

  private static int requester(String key) {
    return Integer.parseInt(key.substring(0, key.indexOf(' ')));
  }

  /** The requesting node cancels the attempt; the device may already have acted. */
  void end(Machine by, FenceId attempt) {
    end(key(by, attempt), new FenceResult(Verdict.BAD, "ended"));
  }

  /** Ends the attempts of a machine that has lost its power or its daemon. */
  void onRequesterGone(Machine by) {
    underWay.keySet().removeIf(key -> requester(key) == by.index());
    failures.remove(by.index());
    retryAt.remove(by.index());
    world.verifier().fence().onAttemptEnded(by);
  }
}
