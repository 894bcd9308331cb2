package heartbeat4j.daemon.resource;

import heartbeat4j.config.model.AgentTimeouts;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.ReplicatedDatabase;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action.RunScript;
import java.time.Duration;
import java.util.Optional;

/**
 * The time that one call of a resource script gets.
 *
 * @param enforced the script is killed after this long
 * @param announced the value of {@code OCF_RESKEY_CRM_meta_timeout}. Agents spend much of it on a
 *     graceful stop, so the long default limit is never announced
 */
record CallLimits(Duration enforced, Optional<Duration> announced) {
  /**
   * Raises the limit of a check that would restart a replicated database. A restart ends all
   * sessions, and does not help against a stall of the disk or the host. A server that has died
   * fails its checks at once, whatever their limit.
   */
  static RunScript allowForDatabaseStall(Configuration configuration, RunScript job) {
    if (!restartsDatabase(configuration, job)) {
      return job;
    }
    int fall =
        Monitor.ruleFor(job.group(), job.resource(), configuration.health().monitors())
            .map(Monitor::fall)
            .orElse(1);
    Duration stall = ReplicatedDatabase.toleratedStall(configuration);
    Duration share = Duration.ofMillis(Math.ceilDiv(stall.toMillis(), fall));
    return new CallLimits(Durations.longer(job.limit(), share), Optional.empty()).applyTo(job);
  }

  /** A failed application check also restarts the resources to the right of its own. */
  private static boolean restartsDatabase(Configuration configuration, RunScript job) {
    if (job.purpose() != RunScript.Purpose.APPLICATION_CHECK) {
      return job.purpose() == RunScript.Purpose.MONITOR
          && DatabaseResource.of(job.resource()).isPresent();
    }
    return configuration.groups().stream()
        .filter(it -> it.name().equals(job.group()))
        .flatMap(it -> it.resources().stream())
        .dropWhile(it -> !it.equals(job.resource()))
        .anyMatch(it -> DatabaseResource.of(it).isPresent());
  }

  /** For a call whose limit does not depend on an agent's metadata. */
  static CallLimits of(Configuration configuration, RunScript job) {
    boolean announces =
        hasScriptTimeout(configuration)
            || (isConfigured(configuration, job)
                && (job.verb() != Verb.STATUS || job.limit().compareTo(AgentTimeouts.ASSUMED) > 0));
    return new CallLimits(job.limit(), Optional.of(job.limit()).filter(_ -> announces));
  }

  /** For a call of an OCF agent, unless its limit {@linkplain #isConfigured is configured}. */
  static CallLimits ofAgent(Configuration configuration, RunScript job, Duration advertised) {
    Duration enforced = Durations.longer(job.limit(), advertised);
    Duration announced =
        hasScriptTimeout(configuration)
            ? enforced
            : Durations.longer(advertised, AgentTimeouts.ASSUMED);
    return new CallLimits(enforced, Optional.of(Durations.shorter(announced, enforced)));
  }

  /** Whether ha.cf sets the limit of this call. */
  static boolean isConfigured(Configuration configuration, RunScript job) {
    if (job.verb() == Verb.STATUS) {
      HealthConfig health = configuration.health();
      return job.purpose() != RunScript.Purpose.TRANSITION
          && Monitor.ruleFor(job.group(), job.resource(), health.monitors())
              .filter(health.monitorsWithTimeout()::contains)
              .isPresent();
    }
    ScriptLimits limits = configuration.limits();
    return hasScriptTimeout(configuration)
        || limits.specificTimeout(job.resource(), job.verb()).isPresent()
        // A resource that a reload has removed still has its timeout, but no line in ha.cf.
        || !job.limit().equals(limits.timeoutFor(job.verb()));
  }

  private static boolean hasScriptTimeout(Configuration configuration) {
    return configuration.parameter(Directive.SCRIPT_TIMEOUT).isPresent();
  }

  RunScript applyTo(RunScript job) {
    return new RunScript(
        job.job(), job.group(), job.resource(), job.verb(), enforced, job.purpose());
  }
}
