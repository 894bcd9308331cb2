package heartbeat4j.config.hacf;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.FenceConfig;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.diagnostics.Problems.Place;

import java.util.List;

/** Validates the combination of fencing directives. */
final class FenceConfigValidator {
    private static final List<String> STONITH = List.of("stonith", "stonith_host");
    private static final List<String> DEVICES =
            List.of("stonith", "stonith_host", "fence_command", FenceAgentParser.DIRECTIVE);

    private final ConfigDraft draft;

    private FenceConfigValidator(ConfigDraft draft) {
        this.draft = draft;
    }

    static void run(ConfigDraft draft) {
        FenceConfigValidator checks = new FenceConfigValidator(draft);
        checks.oneKind();
        draft.fenceAgents.finish();
        checks.delay();
        checks.stopFailure();
        checks.moreThanTwo();
        checks.selfFence();
    }

    private void oneKind() {
        List<String> used = DEVICES.stream().filter(draft::occurred).toList();
        if (!used.isEmpty() && !STONITH.contains(used.getLast())) {
            for (String other : used.subList(0, used.size() - 1)) {
                draft.placeOf(used.getLast())
                        .error("%s and %s are mutually exclusive; keep one", used.getLast(), other);
            }
        }
    }

    private boolean anyDevice() {
        return DEVICES.stream().anyMatch(draft::occurred);
    }

    private void delay() {
        Long millis = draft.millis.get("fence_delay");
        if (millis == null) {
            return;
        }
        Place place = draft.placeOf("fence_delay");
        if (millis > FenceConfig.DELAY_MAX.toMillis()) {
            place.error(
                    "fence_delay %s is more than %s",
                    ConfigText.duration(millis),
                    ConfigText.duration(FenceConfig.DELAY_MAX.toMillis()));
        } else if (!anyDevice()) {
            place.warn("fence_delay has no effect without stonith, fence_agent or fence_command");
        } else if (draft.nodes.size() > 2) {
            place.warn(
                    "fence_delay has no effect with more than two nodes, where the majority"
                            + " fences");
        }
    }

    private void stopFailure() {
        String word = draft.parameters.getOrDefault("on_stop_failure", "");
        if (word.equals("fence-me") && !anyDevice()) {
            draft.placeOf("on_stop_failure")
                    .warn(
                            "on_stop_failure fence-me: no fence device is configured; add"
                                    + " fence_command or stonith_host");
        }
    }

    private void moreThanTwo() {
        boolean divided = "off".equals(draft.parameters.get("quorum"));
        if (draft.nodes.size() > 2 && divided && anyDevice()) {
            draft.placeOf("quorum")
                    .warn("quorum off: the partitions of a split cluster will fence each other");
        }
    }

    private void selfFence() {
        if (!"watchdog".equals(draft.parameters.get("self_fence"))) {
            return;
        }
        Place place = draft.placeOf("self_fence");
        if (draft.nodes.size() <= 2) {
            place.error("self_fence watchdog needs quorum; add a third node or \"witness NAME\"");
        } else if ("off".equals(draft.parameters.get("quorum"))) {
            place.error("self_fence watchdog needs quorum; remove \"quorum off\"");
        }
        if (!draft.witnesses.contains(draft.self)) {
            selfFenceDevice(place);
        }
    }

    private void selfFenceDevice(Place place) {
        String device = draft.parameters.get("watchdog");
        if (device == null) {
            place.error("self_fence watchdog needs a device; add \"watchdog /dev/watchdog\"");
        } else if (draft.hostFacts.filesAreKnown()
                && draft.hostFacts.file(device) == HostFacts.FileKind.MISSING) {
            draft.placeOf("watchdog")
                    .warn(
                            "watchdog %s does not exist, so this node cannot run any group; load"
                                    + " a driver, for example: modprobe softdog",
                            ConfigText.quoted(device));
        }
    }
}
