package heartbeat4j.config.hacf;

import heartbeat4j.config.host.SafeProgram;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.config.model.FenceMethod.Command;
import heartbeat4j.config.model.FenceMethod.Stonith;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.diagnostics.Problems.Place;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Parses the directives that configure a fence device. */
final class FenceDirectiveParser {
    private static final int HOST_MAX = 99;

    /** The program of cluster-glue that drives the devices. */
    private static final String STONITH = "/usr/sbin/stonith";

    private static final String PLUGINS = "/usr/lib/stonith/plugins/";
    private static final String EXTERNAL = "external/";

    /** The device types of cluster-glue; external/X and rhcs/X name a script. */
    private static final List<String> STONITH_TYPES =
            List.of(
                    "apcmaster",
                    "apcmastersnmp",
                    "apcsmart",
                    "baytech",
                    "bladehpi",
                    "cyclades",
                    "drac3",
                    "ibmhmc",
                    "ipmilan",
                    "meatware",
                    "null",
                    "nw_rpc100s",
                    "rcd_serial",
                    "rps10",
                    "ssh",
                    "suicide",
                    "wti_mpc",
                    "wti_nps");

    private static final String TIMEOUT = "timeout=";

    private final ConfigDraft draft;

    FenceDirectiveParser(ConfigDraft draft) {
        this.draft = draft;
    }

    void apply(Place place, Directive directive, String rest) {
        switch (directive) {
            case STONITH -> stonith(place, ConfigText.words(rest));
            case STONITH_HOST -> stonithHost(place, rest);
            case FENCE_COMMAND, FENCE_AGENT -> timed(place, directive, ConfigText.words(rest));
            default -> throw new IllegalStateException("directive " + directive + " has no rule");
        }
    }

    private void stonith(Place place, List<String> words) {
        if (words.isEmpty()) {
            place.error("stonith needs \"TYPE FILE\"");
        } else if (words.size() < 2) {
            place.error("stonith %s needs the file with its parameters", words.getFirst());
        } else if (isStonithType(place, words.getFirst())) {
            FileKind kind = draft.hostFacts.file(words.get(1));
            if (kind == FileKind.MISSING || kind == FileKind.DIRECTORY) {
                place.error("stonith: there is no file %s", ConfigText.quoted(words.get(1)));
                return;
            }
            keep(place, new Stonith(words.get(0), Optional.of(words.get(1)), ""));
        }
    }

    /** Lines for other hosts are not validated, because all nodes share the file. */
    private void stonithHost(Place place, String rest) {
        List<String> words = ConfigText.words(rest);
        if (words.isEmpty()) {
            place.error("stonith_host needs \"HOST TYPE PARAMETERS\"; HOST may be *");
            return;
        }
        String host = words.getFirst();
        draft.stonithHosts.add(ConfigText.lowerCase(host));
        if (host.length() > HOST_MAX) {
            place.error("stonith_host: the host name is longer than %d characters", HOST_MAX);
        } else if (!host.equals("*") && !ConfigText.lowerCase(host).equals(draft.self.text())) {
            return;
        } else if (words.size() < 3) {
            place.error("stonith_host %s needs a type and its parameters", ConfigText.quoted(host));
        } else if (isStonithType(place, words.get(1))) {
            String type = words.get(1);
            String afterHost = ConfigText.withoutLeadingWhite(rest.substring(host.length()));
            String parameters = afterHost.substring(type.length()).strip();
            keep(place, new Stonith(type, Optional.empty(), parameters));
        }
    }

    private boolean isStonithType(Place place, String type) {
        boolean known =
                STONITH_TYPES.contains(type) || type.matches("(external|rhcs)/[A-Za-z0-9_.\\-]+");
        if (!known) {
            place.error(
                    "there is no stonith type %s%s",
                    ConfigText.quoted(type), ConfigText.didYouMean(type, STONITH_TYPES));
        } else if (draft.hostFacts.file(STONITH) != FileKind.EXECUTABLE) {
            place.error("stonith: there is no %s on this host; install cluster-glue", STONITH);
            return false;
        } else if (type.startsWith(EXTERNAL) && !isPlugin(type)) {
            place.error("stonith: there is no plugin %s", ConfigText.quoted(PLUGINS + type));
            return false;
        }
        return known;
    }

    /** If the plugin directory is elsewhere, the device's status check finds a missing plugin. */
    private boolean isPlugin(String type) {
        return draft.hostFacts.file(PLUGINS) != FileKind.DIRECTORY
                || draft.hostFacts.file(PLUGINS + type) == FileKind.EXECUTABLE;
    }

    private void keep(Place place, FenceMethod method) {
        if (draft.fence.isPresent()) {
            place.warn("only one fence device is used, and this line replaces an earlier one");
        }
        draft.fence = Optional.of(method);
    }

    private void timed(Place place, Directive directive, List<String> words) {
        boolean timed = !words.isEmpty() && words.getFirst().startsWith(TIMEOUT);
        List<String> rest = timed ? words.subList(1, words.size()) : words;
        Optional<Duration> limit =
                timed
                        ? limit(place, directive, words.getFirst())
                        : Optional.of(Command.LIMIT_DEFAULT);
        if (directive == Directive.FENCE_AGENT) {
            draft.fenceAgents.add(place, limit.orElse(Command.LIMIT_DEFAULT), rest);
        } else if (rest.size() != 1) {
            place.error("fence_command needs \"[timeout=60s] PATH\"; it is called with the node");
        } else if (limit.isPresent() && isSafe(draft, place, directive, rest.getFirst())) {
            keep(place, new Command(rest.getFirst(), limit.get()));
        }
    }

    private static Optional<Duration> limit(Place place, Directive directive, String word) {
        Optional<Duration> limit =
                ValueParser.duration(word.substring(TIMEOUT.length()))
                        .filter(Duration::isPositive)
                        .filter(time -> time.compareTo(Command.LIMIT_MAX) <= 0);
        if (limit.isEmpty()) {
            place.error(
                    "%s %s: write a time of at most an hour", directive, ConfigText.quoted(word));
        }
        return limit;
    }

    /** Checks the program's permissions: anyone who can modify it can fence every node. */
    static boolean isSafe(ConfigDraft draft, Place place, Directive directive, String path) {
        if (!path.startsWith("/")) {
            place.error("%s %s is not a full path", directive, ConfigText.quoted(path));
            return false;
        }
        SafeProgram.Verdict verdict = SafeProgram.check(draft.hostFacts, "root", path, true);
        verdict.errors().forEach(error -> place.error("%s: %s", directive, error));
        verdict.warnings().forEach(warning -> place.warn("%s: %s", directive, warning));
        return verdict.errors().isEmpty();
    }
}
