package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.FenceConfig;
import heartbeat4j.config.model.HostFacts;
import java.util.List;
import java.util.Optional;

/** Validates the combination of fencing directives. */
final class FenceConfigValidator {
  private static final List<Directive> STONITH = List.of(Directive.STONITH, Directive.STONITH_HOST);
  private static final List<Directive> DEVICES =
      Directive.all().stream().filter(Directive::isFenceDevice).toList();

  private final ConfigDraft draft;

  private FenceConfigValidator(ConfigDraft draft) {
    this.draft = draft;
  }

  static void run(ConfigDraft draft) {
    FenceConfigValidator checks = new FenceConfigValidator(draft);
    checks.checkSingleFenceMethod();
    draft.fenceAgents.checkNodesAndDelays();
    checks.checkDelay();
    checks.checkStopFailure();
    checks.checkQuorumOff();
    checks.checkSelfFence();
  }

  private void checkSingleFenceMethod() {
    List<Directive> used = DEVICES.stream().filter(draft::isSet).toList();
    if (!used.isEmpty() && !STONITH.contains(used.getLast())) {
      for (Directive other : used.subList(0, used.size() - 1)) {
        draft
            .placeOf(used.getLast())
            .error("%s and %s are mutually exclusive; keep one", used.getLast(), other);
      }
    }
  }

  private boolean hasFenceDevice() {
    return DEVICES.stream().anyMatch(draft::isSet);
  }

  private void checkDelay() {
    Optional<Long> millis = draft.scalars.millis(Directive.FENCE_DELAY);
    if (millis.isEmpty()) {
      return;
    }
    Place place = draft.placeOf(Directive.FENCE_DELAY);
    if (millis.get() > FenceConfig.DELAY_MAX.toMillis()) {
      place.error(
          "fence_delay %s is more than %s",
          ConfigText.formatDuration(millis.get()),
          ConfigText.formatDuration(FenceConfig.DELAY_MAX.toMillis()));
    } else if (!hasFenceDevice()) {
      place.warn("fence_delay has no effect without stonith, fence_agent or fence_command");
    } else if (draft.nodes.size() > 2) {
      place.warn("fence_delay has no effect with more than two nodes, where the majority fences");
    }
  }

  private void checkStopFailure() {
    if (draft.scalars.isSetTo(Directive.ON_STOP_FAILURE, "fence-me") && !hasFenceDevice()) {
      draft
          .placeOf(Directive.ON_STOP_FAILURE)
          .warn(
              "on_stop_failure fence-me: no fence device is configured; add"
                  + " fence_command or stonith_host");
    }
  }

  private void checkQuorumOff() {
    boolean quorumOff = draft.scalars.isSetTo(Directive.QUORUM, "off");
    if (draft.nodes.size() > 2 && quorumOff && hasFenceDevice()) {
      draft
          .placeOf(Directive.QUORUM)
          .warn("quorum off: the partitions of a split cluster will fence each other");
    }
  }

  private void checkSelfFence() {
    if (!draft.scalars.isSetTo(Directive.SELF_FENCE, "watchdog")) {
      return;
    }
    Place place = draft.placeOf(Directive.SELF_FENCE);
    if (draft.nodes.size() <= 2) {
      place.error("self_fence watchdog needs quorum; add a third node or \"witness NAME\"");
    } else if (draft.scalars.isSetTo(Directive.QUORUM, "off")) {
      place.error("self_fence watchdog needs quorum; remove \"quorum off\"");
    }
    if (!draft.witnesses.contains(draft.self)) {
      checkSelfFenceDevice(place);
    }
  }

  private void checkSelfFenceDevice(Place place) {
    Optional<String> device = draft.scalars.text(Directive.WATCHDOG);
    if (device.isEmpty()) {
      place.error("self_fence watchdog needs a device; add \"watchdog /dev/watchdog\"");
    } else if (draft.hostFacts.areFilesKnown()
        && draft.hostFacts.fileKind(device.get()) == HostFacts.FileKind.MISSING) {
      draft
          .placeOf(Directive.WATCHDOG)
          .warn(
              "watchdog %s does not exist, so this node cannot run any group; load"
                  + " a driver, for example: modprobe softdog",
              ConfigText.quoted(device.get()));
    }
  }
}
