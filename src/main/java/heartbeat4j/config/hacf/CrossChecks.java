package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration.Client;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Hazard;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Failback;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Validates combinations of directives, and derives the times that were not set. */
public final class CrossChecks {
  private static final long INITDEAD_SHORT_MILLIS = 10_000;

  private static final List<Directive> MEDIA =
      Stream.concat(
              Directive.all().stream().filter(Directive::isLink),
              Stream.of(Directive.PING, Directive.PING_GROUP, Directive.PING6))
          .toList();

  private final ConfigDraft draft;

  private CrossChecks(ConfigDraft draft) {
    this.draft = draft;
  }

  public static void run(ConfigDraft draft) {
    CrossChecks checks = new CrossChecks(draft);
    checks.checkMedia();
    checks.reportMissingLinkDevices();
    checks.checkNodes();
    UnicastChecks.run(draft);
    checks.checkTwoNodeSettings();
    FenceConfigValidator.run(draft);
    checks.dropMembersFromPingNodes();
    checks.checkTiebreaker();
    checks.checkIpfail();
    checks.checkAndDeriveTimes();
    checks.checkLease();
    checks.checkAndDeriveLogging();
    checks.warnOfLegacyFailback();
    HealthConfigValidator.run(draft);
    int udpport = draft.udpport();
    draft.scalars.setNumber(Directive.UDPPORT, udpport);
    draft.scalars.setTextIfAbsent(Directive.UDPPORT, "" + udpport);
  }

  private void checkMedia() {
    boolean hasMediumDirective = MEDIA.stream().anyMatch(draft::isSet);
    boolean hasValidMedium = !draft.media.isEmpty();
    if (!hasValidMedium && !hasMediumDirective) {
      draft
          .wholeFilePlace()
          .error(
              "no heartbeat link is configured; add for example \"ucast eth0"
                  + " ADDRESS-OF-PEER\"");
    } else if (hasValidMedium && draft.media.stream().allMatch(m -> m.link().isEmpty())) {
      String text = "no configured medium carries heartbeats; add a ucast, bcast or mcast line";
      if (draft.nodes.size() > 1) {
        // Each node would take the others for dead, and run all groups.
        draft.hazards.add(
            Hazard.report(draft.wholeFilePlace(), text, policy -> policy.links().isEmpty()));
      } else {
        draft.wholeFilePlace().warn("%s", text);
      }
    }
  }

  /** A witness that has another link need not have the direct cable between the nodes. */
  private void reportMissingLinkDevices() {
    long links = draft.media.stream().filter(it -> it.link().isPresent()).count();
    boolean harmless =
        draft.witnesses.contains(draft.self) && links > draft.missingLinkDevices.size();
    for (var missing : draft.missingLinkDevices) {
      if (harmless) {
        missing.getKey().note("%s; this witness uses its other links", missing.getValue());
      } else {
        missing.getKey().warn("%s; the link works as soon as it appears", missing.getValue());
      }
    }
  }

  private void checkNodes() {
    Place place = draft.placeOf(Directive.NODE);
    if (draft.nodes.isEmpty()) {
      // Invalid names are already reported as errors, but an ignored name is not.
      if (!draft.isSet(Directive.NODE) || !draft.problems.hasErrors(draft.file)) {
        place.error(
            "no nodes are configured; add \"node %s OTHER\"",
            ConfigText.printable(draft.self.text()));
      }
    } else if (!draft.hasNode(draft.self)) {
      String shortName = ConfigText.beforeAnyOf(".", draft.self.text());
      boolean sameShortName =
          draft.nodes.stream()
              .anyMatch(n -> ConfigText.beforeAnyOf(".", n.text()).equals(shortName));
      place.error(
          "this node, %s, is not among the nodes; node names must match \"uname -n\"%s",
          ConfigText.quoted(draft.self.text()),
          sameShortName ? ", including whether it has a domain" : "");
    } else if (!draft.witnesses.isEmpty() && draft.nodes.size() - draft.witnesses.size() < 2) {
      draft
          .placeOf(Directive.WITNESS)
          .error("a witness requires at least two nodes that are not witnesses");
    } else if (draft.nodes.size() == 1) {
      place.note("the cluster has only one node, so there is no failover");
    }
  }

  /** Warns about settings that have no effect with more than two nodes. */
  private void checkTwoNodeSettings() {
    if (draft.nodes.size() > 2 && draft.clients.stream().anyMatch(Client::isIpfail)) {
      draft.placeOf(Directive.RESPAWN).warn("ipfail has no effect with more than two nodes");
    }
  }

  private void checkTiebreaker() {
    if (draft.tiebreakers.isEmpty()) {
      return;
    }
    Place place = draft.placeOf(Directive.TIEBREAKER);
    if (draft.nodes.size() != 2) {
      place.warn("tiebreaker has no effect unless there are exactly two nodes");
    } else if (draft.tiebreakers.size() == 1) {
      place.note(
          "while %s is down, a node that loses its peer stops all groups; two or three"
              + " addresses are safer",
          draft.tiebreakers.iterator().next());
    }
    for (MediumConfig medium : draft.media) {
      if (medium instanceof MediumConfig.Ucast(_, _, var address, _)
          && address.isPresent()
          && draft.tiebreakers.contains(NodeName.of(address.get().getHostAddress()))) {
        place.error(
            "tiebreaker ping %s is a cluster node; name a host that both nodes need,"
                + " such as a router",
            address.get().getHostAddress());
      }
    }
  }

  /** Drops ping nodes that have the name of a cluster node: names must be unique. */
  private void dropMembersFromPingNodes() {
    for (NodeName node : draft.nodes) {
      if (draft.pingNodes.remove(node.text()) != null) {
        draft
            .placeOf(Directive.PING)
            .warn(
                "%s is a cluster node and not pinged; name a host that both nodes"
                    + " need, such as a router",
                ConfigText.quoted(node.text()));
      }
    }
  }

  /**
   * Validates the timing directives and derives those that are not set. Times that could not be
   * parsed are skipped, because they have already been reported.
   */
  private void checkAndDeriveTimes() {
    if (draft.scalars.millis(Directive.KEEPALIVE).isEmpty()
        || draft.scalars.millis(Directive.DEADTIME).isEmpty()) {
      return;
    }
    long keepalive = draft.scalars.millis(Directive.KEEPALIVE).orElseThrow();
    long deadtime = draft.scalars.millis(Directive.DEADTIME).orElseThrow();
    deriveTimeIfUnset(Directive.WARNTIME, Math.max(1, deadtime / 2), deadtime / 2);
    if (deadtime <= 2 * keepalive) {
      Directive given = draft.isSet(Directive.DEADTIME) ? Directive.DEADTIME : Directive.KEEPALIVE;
      draft
          .placeOf(given)
          .error(
              "deadtime %s must be more than twice keepalive %s",
              ConfigText.formatDuration(deadtime), ConfigText.formatDuration(keepalive));
    }
    checkAndDeriveInitdead(deadtime);
    boolean deadpingSet = draft.isSet(Directive.DEADPING);
    deriveTimeIfUnset(Directive.DEADPING, deadtime, deadtime);
    long deadping = draft.scalars.millis(Directive.DEADPING).orElse(deadtime);
    if (deadpingSet && deadping <= 2 * keepalive) {
      draft
          .placeOf(Directive.DEADPING)
          .error(
              "deadping %s must be more than twice keepalive %s",
              ConfigText.formatDuration(deadping), ConfigText.formatDuration(keepalive));
    }
    long warntime = draft.scalars.millis(Directive.WARNTIME).orElse(deadtime / 2);
    if (draft.isSet(Directive.WARNTIME) && (warntime >= deadtime || warntime <= keepalive)) {
      draft
          .placeOf(Directive.WARNTIME)
          .warn(
              "warntime %s should lie between keepalive %s and deadtime %s",
              ConfigText.formatDuration(warntime),
              ConfigText.formatDuration(keepalive),
              ConfigText.formatDuration(deadtime));
    }
  }

  private void checkLease() {
    Optional<Duration> keepalive = draft.scalars.duration(Directive.KEEPALIVE);
    if (keepalive.isPresent() && draft.lease instanceof AddressLease.Fixed(int seconds)) {
      int minSeconds = AddressLease.minSeconds(keepalive.get());
      if (seconds < minSeconds) {
        draft
            .placeOf(Directive.ADDRESS_LEASE)
            .error(
                "address_lease %d is too short for keepalive %s; write %d or auto",
                seconds, ConfigText.formatDuration(keepalive.get().toMillis()), minSeconds);
      }
    }
  }

  private void deriveTimeIfUnset(Directive directive, long millis, long recorded) {
    if (!draft.isSet(directive)) {
      draft.scalars.setMillis(directive, millis);
      draft.scalars.setText(directive, recorded + "ms");
    }
  }

  private void checkAndDeriveInitdead(long deadtime) {
    long defaultMillis = deadtime > 10_000 ? deadtime : deadtime < 6_000 ? 12_000 : 2 * deadtime;
    deriveTimeIfUnset(Directive.INITDEAD, defaultMillis, defaultMillis);
    long initdead = draft.scalars.millis(Directive.INITDEAD).orElse(defaultMillis);
    Place place = draft.placeOf(Directive.INITDEAD);
    if (initdead < deadtime) {
      place.error(
          "initdead %s is less than deadtime %s",
          ConfigText.formatDuration(initdead), ConfigText.formatDuration(deadtime));
    } else if (initdead < INITDEAD_SHORT_MILLIS) {
      place.warn(
          "initdead %s is short: a node that boots slowly would be declared dead",
          ConfigText.formatDuration(initdead));
    }
  }

  private void checkAndDeriveLogging() {
    String facility = draft.scalars.text(Directive.LOGFACILITY).orElse("none");
    boolean noDestination =
        facility.equals("none")
            && !draft.isSet(Directive.LOGFILE)
            && !draft.isSet(Directive.DEBUGFILE);
    if (!facility.equals("none")) {
      // Recorded for scripts that write to these files unconditionally.
      draft.scalars.setTextIfAbsent(Directive.LOGFILE, "/dev/null");
      draft.scalars.setTextIfAbsent(Directive.DEBUGFILE, "/dev/null");
    }
    if (!noDestination) {
      return;
    }
    if (!draft.isSet(Directive.USE_LOGD)) {
      draft.scalars.setText(Directive.USE_LOGD, "yes");
      draft.wholeFilePlace().note("no log destination is set; add \"logfacility local0\"");
    } else if (!draft.scalars.bool(Directive.USE_LOGD).orElse(true)) {
      draft
          .placeOf(Directive.USE_LOGD)
          .error(
              "use_logd is off and no other log destination is set; add"
                  + " \"logfacility local0\"");
    }
  }

  private void checkIpfail() {
    if (draft.clients.stream().noneMatch(Client::isIpfail)) {
      return;
    }
    Place place = draft.placeOf(Directive.RESPAWN);
    if (draft.failback == Failback.LEGACY) {
      place.warn("ipfail has no effect with auto_failback legacy; write on or off");
    } else if (draft.pingNodes.isEmpty()) {
      place.warn("ipfail has no ping nodes; add \"ping ADDRESS\" with a router's address");
    } else {
      place.note("ipfail is built in; the program is not started");
    }
  }

  private void warnOfLegacyFailback() {
    boolean legacy =
        ConfigText.lowerCase(draft.scalars.text(Directive.AUTO_FAILBACK).orElse(""))
            .equals("legacy");
    if (legacy && !draft.isSet(Directive.NICE_FAILBACK)) {
      draft
          .placeOf(Directive.AUTO_FAILBACK)
          .warn(
              "auto_failback %s: groups fail back to a returning node, and"
                  + " Heartbeat 3 disables hb_standby; write auto_failback on or"
                  + " off",
              draft.isSet(Directive.AUTO_FAILBACK) ? "legacy" : "defaults to legacy");
    }
  }
}
