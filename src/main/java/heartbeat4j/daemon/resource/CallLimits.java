package heartbeat4j.daemon.resource;

import heartbeat4j.config.model.AgentTimeouts;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.HealthConfig;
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
